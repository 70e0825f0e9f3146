package strictgrpc

import (
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/capsize-dev/capsize/harness"
)

// reset stands for a stream that the server aborts instead of sending a status.
const reset = codes.Code(99)

// respondingWith returns a connection to a server that sends some bytes, and then a status.
func respondingWith(t *testing.T, body string, code codes.Code) *grpc.ClientConn {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Protocols: new(http.Protocols), Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if got := r.Header.Get("Content-Type"); got != "application/grpc" {
			t.Errorf("the content type is %s", got)
		}
		_, _ = io.Copy(io.Discard, r.Body)
		w.Header().Set("Content-Type", "application/grpc")
		_, _ = io.WriteString(w, body)
		_ = http.NewResponseController(w).Flush()
		if code == reset {
			panic(http.ErrAbortHandler)
		}
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", strconv.Itoa(int(code)))
	})}
	server.Protocols.SetUnencryptedHTTP2(true)
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })

	conn, err := grpc.NewClient("passthrough:///"+listener.Addr().String(),
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy(), Streams())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

func TestOnlyASuccessThatCannotBeDecodedIsMalformed(t *testing.T) {
	const (
		valid  = "\x00\x00\x00\x00\x03\x0a\x017"
		cutOff = "\x00\x00\x00\x00\x09\x0a"
	)
	for name, c := range map[string]struct {
		body        string
		code        codes.Code
		isMalformed bool
	}{
		"a success":                  {valid, codes.OK, false},
		"an error":                   {"", codes.Internal, false},
		"an error after the message": {valid, codes.Internal, false},
		"an error within it":         {cutOff, codes.Internal, false},
		"a reset within it":          {cutOff, reset, false},
		"a field that is cut off":    {"\x00\x00\x00\x00\x03\x0a\x637", codes.OK, true},
		"a message that is cut off":  {cutOff, codes.OK, true},
		"an absurd length":           {"\x00\xff\xff\xff\xff7", codes.OK, true},
		"no message":                 {"", codes.OK, true},
		"two messages":               {valid + valid, codes.OK, true},
	} {
		var reply wrapperspb.StringValue
		err := Invoke(t.Context(), "/kv.KV/Get", wrapperspb.String("k"), &reply, respondingWith(t, c.body, c.code))
		switch {
		case errors.Is(err, harness.ErrMalformed) != c.isMalformed:
			t.Errorf("%s: %v", name, err)
		case c.isMalformed:
		case c.code == codes.OK && (err != nil || reply.Value != "7"), c.code != codes.OK && status.Code(err) != codes.Internal:
			t.Errorf("%s: %q, %v", name, reply.Value, err)
		}
	}
}
