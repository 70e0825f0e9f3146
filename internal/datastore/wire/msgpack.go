package wire

// msgpackToken is a scalar, or the header of an array or a map.
type msgpackToken struct {
	class  msgpackClass
	number uint64 // an integer, 1 for true, or the length of an array or a map
	text   []byte // the beginning of a string
}

type msgpackClass uint8

const (
	msgpackOther msgpackClass = iota // nil, floats, negative integers and extensions
	msgpackNumber
	msgpackString // including binary strings
	msgpackArray
	msgpackMap
)

// children returns how many values follow the token as its content.
func (t msgpackToken) children() uint64 {
	switch t.class {
	case msgpackArray:
		return t.number
	case msgpackMap:
		return 2 * t.number
	}
	return 0
}

// maxMsgpackText is how much of a string is kept.
const maxMsgpackText = 1 << 10

// scanMsgpackToken requests the next token. The msgpack libraries need a whole value in memory, and an append can be very large.
func scanMsgpackToken(s *Scanner, done func(msgpackToken)) {
	s.Bytes(1, func(first []byte) { continueMsgpackToken(s, first[0], done) })
}

// continueMsgpackToken requests the rest of a token whose first byte has been read.
func continueMsgpackToken(s *Scanner, first byte, done func(msgpackToken)) {
	// withNumber reads a big-endian number of 2^exponent bytes.
	withNumber := func(exponent byte, next func(uint64)) {
		s.Bytes(1<<exponent, func(data []byte) { next(BigEndian(data)) })
	}
	as := func(class msgpackClass) func(uint64) {
		return func(number uint64) { done(msgpackToken{class: class, number: number}) }
	}
	text := func(size uint64) {
		s.Head(size, maxMsgpackText, nil, func(head []byte) { done(msgpackToken{class: msgpackString, text: head}) })
	}
	skip := func(size uint64) {
		s.Pipe(size, nil, func() { done(msgpackToken{}) })
	}

	switch {
	case first <= 0x7f: // positive fixint
		as(msgpackNumber)(uint64(first))
	case first <= 0x8f: // fixmap
		as(msgpackMap)(uint64(first - 0x80))
	case first <= 0x9f: // fixarray
		as(msgpackArray)(uint64(first - 0x90))
	case first <= 0xbf: // fixstr
		text(uint64(first - 0xa0))
	case first == 0xc0 || first >= 0xe0: // nil, negative fixint
		done(msgpackToken{})
	case first == 0xc1: // invalid, so the scanner stops
	case first <= 0xc3: // false, true
		as(msgpackNumber)(uint64(first - 0xc2))
	case first <= 0xc6: // bin
		withNumber(first-0xc4, text)
	case first <= 0xc9: // ext, which has a type byte
		withNumber(first-0xc7, func(size uint64) { skip(size + 1) })
	case first <= 0xcb: // float
		skip(4 << (first - 0xca))
	case first <= 0xcf: // uint
		withNumber(first-0xcc, as(msgpackNumber))
	case first <= 0xd3: // int; no field that is labelled can be negative
		withNumber(first-0xd0, as(msgpackNumber))
	case first <= 0xd8: // fixext
		skip(1 + 1<<(first-0xd4))
	case first <= 0xdb: // str
		withNumber(first-0xd9, text)
	case first <= 0xdd: // array
		withNumber(first-0xdc+1, as(msgpackArray))
	default: // map
		withNumber(first-0xde+1, as(msgpackMap))
	}
}

// scanMsgpackFields requests count fields of a map. It passes each key and the first token of its value to field, and skips nested values.
func scanMsgpackFields(s *Scanner, count uint64, field func(key string, value msgpackToken), done func()) {
	if count == 0 {
		done()
		return
	}
	scanMsgpackToken(s, func(key msgpackToken) {
		if key.class != msgpackString {
			return
		}
		name := string(key.text)
		scanMsgpackToken(s, func(value msgpackToken) {
			field(name, value)
			skipMsgpackValues(s, value.children(), func() { scanMsgpackFields(s, count-1, field, done) })
		})
	})
}

func skipMsgpackValues(s *Scanner, count uint64, done func()) {
	if count == 0 {
		done()
		return
	}
	scanMsgpackToken(s, func(t msgpackToken) { skipMsgpackValues(s, count-1+t.children(), done) })
}
