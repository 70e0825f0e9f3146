package server

import (
	"bytes"
	"sync"

	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
)

// DiskPart asks for a part of the copy of a directory, as diskcopy.Write encodes it. The copy is made for the offset 0,
// and the part after its end is empty.
type DiskPart struct {
	Dir    string `json:"dir"`
	Limit  int64  `json:"limit"`
	Offset int    `json:"offset"`
}

// diskCopy holds a copy between the requests for its parts, because it may exceed [MaxMessage].
type diskCopy struct {
	mu      sync.Mutex
	encoded bytes.Buffer
}

func (c *diskCopy) part(p DiskPart) ([]byte, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if p.Offset == 0 {
		c.encoded = bytes.Buffer{}
		if err := diskcopy.Write(&c.encoded, diskcopy.FromDir("", p.Dir, p.Limit)); err != nil {
			return nil, err
		}
	}
	rest := c.encoded.Bytes()[min(max(p.Offset, 0), c.encoded.Len()):]
	return rest[:min(len(rest), MaxMessage/2)], nil
}
