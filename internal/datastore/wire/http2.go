package wire

import (
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/net/http2/hpack"

	"github.com/capsize-dev/capsize/harness"
)

const (
	http2Preface     = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	frameHeaderSize  = 9
	prioritySize     = 5
	initialTableSize = 4096
	maxHeaderBlock   = 64 << 10 // also limits the table of HPACK
)

// The types of frames.
const (
	frameData         = 0
	frameHeaders      = 1
	frameReset        = 3
	frameSettings     = 4
	framePushPromise  = 5
	framePing         = 6
	frameGoAway       = 7
	frameWindowUpdate = 8
	frameContinuation = 9
)

// The flags of frames.
const (
	flagEndStream  = 0x01
	flagEndHeaders = 0x04
	flagPadded     = 0x08
	flagPriority   = 0x20
)

// NewHTTP2 returns a labeler for HTTP/2 without TLS, including gRPC. It labels nothing before the client's preface, which a server's first
// SETTINGS frame may precede.
func NewHTTP2() harness.MessageLabeler {
	h := new(http2)
	client := &http2Side{http2: h, Direction: &h.Dialer, isClient: true}
	server := &http2Side{http2: h, Direction: &h.Acceptor}

	server.scanFrame()
	client.Bytes(len(http2Preface), func(preface []byte) {
		if string(preface) != http2Preface {
			h.Stop()
			return
		}
		h.exchanges = map[uint32]http2Exchange{}
		client.Add(Plumbing("HTTP/2 preface"))
		client.scanFrame()
	})

	return func(fromDialer bool, data []byte) harness.MessageLabel {
		side := server
		if fromDialer {
			side = client
		}
		side.Scan(data)
		if !side.inFrame {
			side.endMessage()
		}

		label := h.Label(fromDialer, nil)
		if h.exchanges == nil {
			return harness.MessageLabel{}
		}
		return label
	}
}

type http2 struct {
	Connection
	exchanges map[uint32]http2Exchange // by stream; nil before the preface
}

// http2Exchange is a request, with what is known of its response.
type http2Exchange struct {
	head       HTTPHead
	isGRPC     bool
	grpcStatus uint64
}

// http2Side decodes the frames of one direction. Consecutive frames of one stream in one write count as one message.
type http2Side struct {
	*http2
	*Direction
	isClient bool

	inFrame    bool
	openStream uint32 // of the message that has a label and has not ended, or 0
	block      []byte // the fragments of a header block
	endsStream bool   // that block is the last of its stream
	headers    *hpack.Decoder
}

type http2Frame struct {
	size        uint64
	kind, flags byte
	stream      uint32
}

func (s *http2Side) scanFrame() {
	s.inFrame = false
	s.Bytes(frameHeaderSize, func(header []byte) {
		const streamMask = 1<<31 - 1
		f := http2Frame{size: BigEndian(header[:3]), kind: header[3], flags: header[4], stream: uint32(BigEndian(header[5:]) & streamMask)}
		s.inFrame = true

		switch f.kind {
		case frameHeaders, frameContinuation:
			s.scanFragment(f)
		case framePushPromise: // its headers change the table of HPACK, and no datastore sends it, so the scanner stops
		default:
			s.labelFrame(f)
			s.Pipe(f.size, nil, s.scanFrame)
		}
	})
}

func (s *http2Side) endMessage() {
	s.End()
	s.openStream = 0
}

// labelFrame labels a frame that has no headers.
func (s *http2Side) labelFrame(f http2Frame) {
	exchange, known := s.exchanges[f.stream]
	if f.kind == frameReset || f.kind == frameData && !s.isClient && f.flags&flagEndStream != 0 {
		delete(s.exchanges, f.stream)
	}
	if f.kind == frameData && f.stream == s.openStream {
		return
	}

	s.endMessage()
	switch f.kind {
	case frameData:
		if known {
			s.Set(exchange.dataLabel(s.isClient))
			s.openStream = f.stream
		}
	case frameReset:
		s.Set(Label{Kind: "stream reset", Detail: exchange.head.Target, Rank: RankBackground})
	case frameGoAway:
		s.Set(Label{Kind: "connection shutdown", Rank: RankBackground})
	case frameSettings:
		s.Set(Plumbing("settings"))
	case framePing:
		s.Set(Plumbing("ping"))
	case frameWindowUpdate:
		s.Set(Plumbing("window update"))
	}
}

// scanFragment requests a frame with a part of a header block.
func (s *http2Side) scanFragment(f http2Frame) {
	if s.exchanges == nil || f.size > uint64(maxHeaderBlock-len(s.block)) {
		return
	}
	if f.stream != s.openStream {
		s.endMessage()
	}

	s.Bytes(int(f.size), func(fragment []byte) {
		if f.kind == frameHeaders {
			s.endsStream = f.flags&flagEndStream != 0
			fragment = trimHeadersFrame(f.flags, fragment)
		}
		s.block = append(s.block, fragment...)
		if f.flags&flagEndHeaders == 0 || s.labelHeaders(f.stream) {
			s.scanFrame()
		}
	})
}

// trimHeadersFrame removes the padding and the priority from the payload of a HEADERS frame.
func trimHeadersFrame(flags byte, payload []byte) []byte {
	start := 0
	end := len(payload)
	if flags&flagPadded != 0 && len(payload) > 0 {
		start++
		end -= int(payload[0])
	}
	if flags&flagPriority != 0 {
		start += prioritySize
	}
	if start > end {
		return nil
	}
	return payload[start:end]
}

// labelHeaders decodes a complete header block, and reports whether it was valid.
func (s *http2Side) labelHeaders(stream uint32) bool {
	if s.headers == nil {
		s.headers = hpack.NewDecoder(initialTableSize, nil)
		s.headers.SetAllowedMaxDynamicTableSize(maxHeaderBlock)
		s.headers.SetMaxStringLength(maxHeaderBlock)
	}

	exchange := s.exchanges[stream]
	s.headers.SetEmitFunc(exchange.set)
	_, err := s.headers.Write(s.block)
	s.block = nil
	if err != nil || s.headers.Close() != nil {
		return false
	}
	if !isMethod(exchange.head.Method) {
		return true
	}

	if s.endsStream && !s.isClient {
		delete(s.exchanges, stream)
	} else {
		Remember(s.exchanges, stream, exchange)
	}
	s.Set(exchange.label(s.isClient))
	s.openStream = stream
	return true
}

func (e *http2Exchange) set(field hpack.HeaderField) {
	if len(field.Value) > maxStartLine {
		return
	}
	switch field.Name {
	case ":method":
		e.head.Method = field.Value
	case ":path":
		e.head.Target = field.Value
	case ":status":
		e.head.Status = int(smallNumber(field.Value))
	case "content-type":
		e.isGRPC = e.isGRPC || strings.HasPrefix(field.Value, "application/grpc")
	case "grpc-status":
		e.grpcStatus = smallNumber(field.Value)
	}
}

// smallNumber returns the value of up to three digits, or else 0.
func smallNumber(digits string) uint64 {
	if len(digits) > 3 {
		return 0
	}
	number, _ := strconv.ParseUint(digits, 10, 64)
	return number
}

// label returns a label such as "Raft/AppendEntries request" for gRPC, and otherwise the same label as for HTTP/1.
func (e http2Exchange) label(isRequest bool) Label {
	if isRequest {
		e.head.Status = 0
	}
	if !e.isGRPC {
		return e.head.label()
	}

	// The path is /package.Service/Method.
	path := strings.TrimPrefix(e.head.Path(), "/")
	method := path[strings.LastIndexByte(path, '.')+1:]
	label := Label{Kind: method + " response", Detail: e.head.Target, Rank: RankRequest}
	switch {
	case isRequest:
		label.Kind = method + " request"
	case e.grpcStatus != 0:
		label.Kind = method + " error"
		label = label.With(fmt.Sprint("gRPC status ", e.grpcStatus))
	}
	return label
}

// dataLabel labels a DATA frame. In gRPC it holds a message of its own, since a call can stream many.
func (e http2Exchange) dataLabel(isRequest bool) Label {
	label := e.label(isRequest)
	if !e.isGRPC {
		return label.rest()
	}
	return label
}
