package wire

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/capsize-dev/capsize/harness"
)

const (
	frameHeaderSize  = 9
	initialTableSize = 4096
	maxHeaderBlock   = 64 << 10 // also limits the table of HPACK
)

// NewHTTP2 returns a labeler for HTTP/2 without TLS, including gRPC. It labels nothing before the client's preface, which a server's first
// SETTINGS frame may precede.
func NewHTTP2() harness.MessageLabeler {
	h := new(http2Connection)
	client := &http2Side{http2Connection: h, Direction: &h.Dialer, isClient: true}
	server := &http2Side{http2Connection: h, Direction: &h.Acceptor}

	server.scanFrame()
	client.Bytes(len(http2.ClientPreface), func(preface []byte) {
		if string(preface) != http2.ClientPreface {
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

type http2Connection struct {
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
	*http2Connection
	*Direction
	isClient bool

	inFrame    bool
	openStream uint32 // of the message that has a label and has not ended, or 0
	block      []byte // the fragments of a header block
	endsStream bool   // that block is the last of its stream
	headers    *hpack.Decoder
}

func (s *http2Side) scanFrame() {
	s.inFrame = false
	s.Bytes(frameHeaderSize, func(header []byte) {
		f, _ := http2.ReadFrameHeader(bytes.NewReader(header)) // it has all of its bytes
		s.inFrame = true

		switch f.Type {
		case http2.FrameHeaders, http2.FrameContinuation:
			s.scanFragment(f, bytes.Clone(header))
		case http2.FramePushPromise: // its headers change the table of HPACK, and no datastore sends it, so the scanner stops
		default:
			s.labelFrame(f)
			s.Pipe(uint64(f.Length), nil, s.scanFrame)
		}
	})
}

func (s *http2Side) endMessage() {
	s.End()
	s.openStream = 0
}

// labelFrame labels a frame that has no headers.
func (s *http2Side) labelFrame(f http2.FrameHeader) {
	exchange, known := s.exchanges[f.StreamID]
	if f.Type == http2.FrameRSTStream || f.Type == http2.FrameData && !s.isClient && f.Flags.Has(http2.FlagDataEndStream) {
		delete(s.exchanges, f.StreamID)
	}
	if f.Type == http2.FrameData && f.StreamID == s.openStream {
		return
	}

	s.endMessage()
	switch f.Type {
	case http2.FrameData:
		if known {
			s.Set(exchange.dataLabel(s.isClient))
			s.openStream = f.StreamID
		}
	case http2.FrameRSTStream:
		s.Set(Label{Kind: "stream reset", Detail: exchange.head.Target, Rank: RankBackground})
	case http2.FrameGoAway:
		s.Set(Label{Kind: "connection shutdown", Rank: RankBackground})
	case http2.FrameSettings:
		s.Set(Plumbing("settings"))
	case http2.FramePing:
		s.Set(Plumbing("ping"))
	case http2.FrameWindowUpdate:
		s.Set(Plumbing("window update"))
	}
}

// scanFragment requests a frame with a part of a header block.
func (s *http2Side) scanFragment(f http2.FrameHeader, header []byte) {
	if s.exchanges == nil || int(f.Length) > maxHeaderBlock-len(s.block) {
		return
	}
	if f.StreamID != s.openStream {
		s.endMessage()
	}

	s.Bytes(int(f.Length), func(fragment []byte) {
		if f.Type == http2.FrameHeaders { // its payload may also have padding and a priority
			frame, err := http2.NewFramer(nil, bytes.NewReader(append(header, fragment...))).ReadFrame()
			if err != nil {
				return
			}
			s.endsStream = f.Flags.Has(http2.FlagHeadersEndStream)
			fragment = frame.(*http2.HeadersFrame).HeaderBlockFragment()
		}
		s.block = append(s.block, fragment...)
		if !f.Flags.Has(http2.FlagHeadersEndHeaders) || s.labelHeaders(f.StreamID) {
			s.scanFrame()
		}
	})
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
