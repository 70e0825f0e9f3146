package rabbitmq

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

const frameEnd = "\xce"

// method returns a frame without its last byte.
func method(channel, class, id uint16, arguments string) string {
	frame := binary.BigEndian.AppendUint16([]byte{1}, channel)
	frame = binary.BigEndian.AppendUint32(frame, uint32(4+len(arguments)))
	frame = binary.BigEndian.AppendUint16(frame, class)
	frame = binary.BigEndian.AppendUint16(frame, id)
	return string(frame) + arguments
}

func skipFrame(from io.Reader) {
	var header [7]byte
	_, _ = io.ReadFull(from, header[:])
	_, _ = io.CopyN(io.Discard, from, int64(binary.BigEndian.Uint32(header[3:]))+1)
}

// respondingWith returns a client of a broker that sends some bytes for the first basic.get, and then hangs up.
func respondingWith(t *testing.T, response string) *Client {
	const zero = "\x00\x00\x00\x00"
	steps := []struct {
		requests int // how many frames precede the response
		response string
	}{
		{0, method(0, 10, 10, "\x00\x09"+zero+"\x00\x00\x00\x05PLAIN"+zero) + frameEnd}, // connection.start
		{1, method(0, 10, 30, zero+zero) + frameEnd},                                    // connection.tune
		{2, method(0, 10, 41, "\x00") + frameEnd},                                       // connection.open-ok
		{1, method(1, 20, 11, zero) + frameEnd},                                         // channel.open-ok
		{1, method(1, 85, 11, "") + frameEnd},                                           // confirm.select-ok
		{1, method(1, 50, 11, "\x01q"+zero+zero) + frameEnd},                            // queue.declare-ok
		{1, response},
	}
	listener := containerstest.Listen(t, func(client net.Conn) {
		defer func() { _ = client.Close() }()
		const protocolHeaderSize = 8
		_, _ = io.CopyN(io.Discard, client, protocolHeaderSize)
		for _, step := range steps {
			for range step.requests {
				skipFrame(client)
			}
			_, _ = io.WriteString(client, step.response)
		}
	})
	c := &Client{dial: func(context.Context) (net.Conn, error) { return net.Dial("tcp", listener.Addr().String()) }}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func TestOnlyACompleteFrameIsMalformed(t *testing.T) {
	getEmpty := method(1, 60, 72, "\x00")
	for response, isMalformed := range map[string]bool{getEmpty + "?": true, getEmpty: false} {
		_, _, _, err := respondingWith(t, response).Dequeue(t.Context(), "q")
		if err == nil || errors.Is(err, harness.ErrNotApplied) || errors.Is(err, harness.ErrMalformed) != isMalformed {
			t.Errorf("%q: %v", response, err)
		}
	}
}
