package powerloss

import "bytes"

const pageSize = 4096

type page [pageSize]byte

// zeroPage is never written to.
var zeroPage page

// isZero accepts up to a page of data.
func isZero(data []byte) bool { return bytes.Equal(data, zeroPage[:len(data)]) }

// pagePool keeps unused pages, because simulations run with the garbage collector mostly off.
type pagePool []*page

// get returns a page of zeros.
func (p *pagePool) get() *page {
	last := len(*p) - 1
	if last < 0 {
		return new(page)
	}
	reused := (*p)[last]
	*p = (*p)[:last]
	clear(reused[:])
	return reused
}

// image is the content of a sparse file. Missing pages, and all bytes beyond the size, are zero.
type image struct {
	pool  *pagePool
	pages map[int64]*page // by offset / pageSize
	size  int64
}

func newImage(pool *pagePool) image { return image{pool: pool, pages: map[int64]*page{}} }

// view returns up to length bytes at an offset, but not more than the rest of that page. The caller must not change them.
func (m *image) view(offset, length int64) []byte {
	p := m.pages[offset/pageSize]
	if p == nil {
		p = &zeroPage
	}
	start := offset % pageSize
	return p[start:min(start+length, pageSize)]
}

func (m *image) write(offset int64, data []byte) {
	m.size = max(m.size, offset+int64(len(data)))
	for len(data) > 0 {
		index := offset / pageSize
		start := int(offset % pageSize)
		length := min(len(data), pageSize-start)

		p := m.pages[index]
		if p == nil && !isZero(data[:length]) {
			p = m.pool.get()
			m.pages[index] = p
		}
		if p != nil {
			copy(p[start:], data[:length])
		}

		data = data[length:]
		offset += int64(length)
	}
}

func (m *image) truncate(size int64) {
	if size < m.size {
		for index := range m.pages {
			if index*pageSize >= size {
				m.release(index)
			}
		}
		if p := m.pages[size/pageSize]; p != nil {
			clear(p[size%pageSize:])
		}
	}
	m.size = size
}

// release turns a page into a hole.
func (m *image) release(index int64) {
	if p := m.pages[index]; p != nil {
		*m.pool = append(*m.pool, p)
		delete(m.pages, index)
	}
}
