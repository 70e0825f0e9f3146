package wire

import (
	"bytes"
	"testing"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/capsize-dev/capsize/internal/datastore/wire/wiretest"
)

// frames encodes one direction of a connection.
type frames struct {
	out, block bytes.Buffer
	framer     *http2.Framer
	encoder    *hpack.Encoder
}

func newFrames() *frames {
	f := new(frames)
	f.framer = http2.NewFramer(&f.out, nil)
	f.encoder = hpack.NewEncoder(&f.block)
	return f
}

// written returns the frames since its last call. It takes the result of writing them.
func (f *frames) written(err error) string {
	if err != nil {
		panic(err)
	}
	return string(f.out.Next(f.out.Len()))
}

// headers returns a padded HEADERS frame with a priority, and a CONTINUATION frame.
func (f *frames) headers(stream uint32, pairs ...string) string {
	for i := 0; i < len(pairs); i += 2 {
		_ = f.encoder.WriteField(hpack.HeaderField{Name: pairs[i], Value: pairs[i+1]})
	}
	first := http2.HeadersFrameParam{StreamID: stream, BlockFragment: f.block.Next(1), PadLength: 3, Priority: http2.PriorityParam{Weight: 1}}
	return f.written(f.framer.WriteHeaders(first)) + f.written(f.framer.WriteContinuation(stream, true, f.block.Next(f.block.Len())))
}

func (f *frames) data(stream uint32) string {
	return f.written(f.framer.WriteData(stream, false, []byte("payload")))
}

func TestHTTP2LabelsStreamsByTheirPath(t *testing.T) {
	client := newFrames()
	server := newFrames()
	call := []string{":method", "POST", ":path", "/pb.Raft/Vote", "content-type", "application/grpc", "authorization", "x"}
	wiretest.Check(t, NewHTTP2,
		acceptor(server.written(server.framer.WriteSettings()), ""),
		dialer(http2.ClientPreface+client.written(client.framer.WriteSettings()), "HTTP/2 preface: and 1 more [plumbing]"),
		acceptor(server.written(server.framer.WriteSettingsAck()), "settings [plumbing]"),
		dialer(client.headers(1, call...)+client.data(1), "Raft/Vote request: /pb.Raft/Vote"),
		dialer(client.headers(3, ":method", "PUT", ":path", "/log/7"), "PUT /log/*: /log/7"),
		dialer(client.data(3), "body of PUT /log/*: /log/7"),
		acceptor(server.written(server.framer.WriteWindowUpdate(0, 7)), "window update [plumbing]"),
		acceptor(server.headers(3, ":status", "409"), "409 Conflict to PUT /log/*: /log/7"),
		acceptor(server.written(server.framer.WritePing(false, [8]byte{}))+server.headers(1, ":status", "200")+server.data(1),
			"Raft/Vote response: /pb.Raft/Vote, and 1 more"),
		dialer(client.data(1), "Raft/Vote request: /pb.Raft/Vote"),
		dialer(client.headers(5, call...), "Raft/Vote request: /pb.Raft/Vote"), // from the table of HPACK
		acceptor(server.headers(5, ":status", "200", "grpc-status", "14"), "Raft/Vote error: /pb.Raft/Vote, gRPC status 14"),
	)
}

func TestHTTP2LabelsNothingWithoutThePreface(t *testing.T) {
	f := newFrames()
	settings := f.written(f.framer.WriteSettings())
	wiretest.Check(t, NewHTTP2, dialer("GET /index.html HTTP/1.1\r\n\r\n", ""), acceptor(settings, ""))
}

func TestHTTP2KeepsLittle(t *testing.T) {
	f := newFrames()
	wiretest.CheckMemory(t, NewHTTP2, dialer(http2.ClientPreface, ""), dialer(f.written(f.framer.WriteContinuation(1, false, make([]byte, 999))), ""))
}
