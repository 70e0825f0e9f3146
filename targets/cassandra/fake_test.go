package cassandra

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/workloads"
)

var _ interface {
	workloads.DeleteClient
	workloads.SetClient
	workloads.CounterClient
} = counterClient{}

// opcode is the kind of a frame of the native protocol.
type opcode byte

const (
	opError        opcode = 0
	opStartup      opcode = 1
	opReady        opcode = 2
	opAuthenticate opcode = 3
	opOptions      opcode = 5
	opSupported    opcode = 6
	opQuery        opcode = 7
	opResult       opcode = 8
	opPrepare      opcode = 9
	opExecute      opcode = 10
	opAuthResponse opcode = 15
	opAuthSuccess  opcode = 16
)

// The IDs of the types of columns.
const (
	bigintType  = 2
	booleanType = 4
	textType    = 13
)

type frame struct {
	op   opcode
	body []byte
}

func short(n int) []byte          { return binary.BigEndian.AppendUint16(nil, uint16(n)) }
func integer(n int) []byte        { return binary.BigEndian.AppendUint32(nil, uint32(n)) }
func shortString(s string) []byte { return append(short(len(s)), s...) }

func failure(code int, details ...[]byte) frame {
	return frame{opError, slices.Concat(integer(code), shortString("it failed"), slices.Concat(details...))}
}

func columnSpec(name string, kind int) []byte {
	return slices.Concat(shortString("keyspace"), shortString("table"), shortString(name), short(kind))
}

// row returns a result with one row, whose columns have the same type and value.
func row(kind int, value string, columns ...string) frame {
	var specs, cells []byte
	for _, name := range columns {
		specs = append(specs, columnSpec(name, kind)...)
		cells = slices.Concat(cells, integer(len(value)), []byte(value))
	}
	const rows = 2
	return frame{opResult, slices.Concat(integer(rows), integer(0), integer(len(columns)), specs, integer(1), cells)}
}

// prepared uses a statement as its own ID. Its parameters are numbers, except for the key.
func prepared(statement string) frame {
	var parameters []byte
	pieces := strings.Split(statement, "?")
	for _, before := range pieces[:len(pieces)-1] {
		kind := bigintType
		if strings.HasSuffix(before, "key = ") {
			kind = textType
		}
		parameters = append(parameters, columnSpec("parameter", kind)...)
	}
	const kind, noMetadata = 4, 4
	return frame{opResult, slices.Concat(
		integer(kind), shortString(statement), integer(0), integer(len(pieces)-1), integer(0), parameters, integer(noMetadata), integer(0),
	)}
}

var (
	void = frame{opResult, integer(1)}
	// crash is a response that takes the server down instead.
	crash = frame{op: opQuery}
)

// fakeServer imitates a server with a login. It has a response for the statements that contain some text, and knows no other table.
type fakeServer struct {
	responses map[string]frame
	isDown    atomic.Bool

	mu       sync.Mutex
	executed []string
}

func (s *fakeServer) coordinator(t *testing.T) *coordinator {
	c := &coordinator{dial: s.dial}
	c.login = orDefault(c.login)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func (s *fakeServer) dial(context.Context) (net.Conn, error) {
	if s.isDown.Load() {
		return nil, harness.NotApplied(errors.New("n1 is down"))
	}
	near, far := net.Pipe()
	go func() {
		for s.serve(far) {
		}
		_ = far.Close()
	}()
	return near, nil
}

func (s *fakeServer) serve(conn net.Conn) (isOpen bool) {
	header := make([]byte, 9)
	if _, err := io.ReadFull(conn, header); err != nil {
		return false
	}
	body := make([]byte, binary.BigEndian.Uint32(header[5:]))
	if _, err := io.ReadFull(conn, body); err != nil {
		return false
	}

	response := s.respond(frame{opcode(header[4]), body})
	if response.op == crash.op {
		s.isDown.Store(true)
		return false
	}
	_, err := conn.Write(slices.Concat([]byte{0x84, 0, header[2], header[3], byte(response.op)}, integer(len(response.body)), response.body))
	return err == nil
}

func (s *fakeServer) respond(request frame) frame {
	switch request.op {
	case opOptions:
		return frame{opSupported, short(0)}
	case opStartup:
		return frame{opAuthenticate, shortString("PasswordAuthenticator")}
	case opAuthResponse:
		if !strings.HasSuffix(string(request.body), "\x00cassandra\x00cassandra") {
			return failure(gocql.ErrCodeCredentials)
		}
		return frame{opAuthSuccess, integer(0)}
	case opPrepare:
		return prepared(string(request.body[4:]))
	case opExecute:
		return s.execute(string(request.body[2 : 2+binary.BigEndian.Uint16(request.body)]))
	case opQuery: // the driver's query of system.local is not prepared
		return row(textType, "main", "data_center", "rack")
	}
	return frame{op: opReady}
}

func (s *fakeServer) execute(statement string) frame {
	if statement == "SELECT * FROM system_schema.keyspaces" { // the driver's own, for each new session
		return void
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.executed = append(s.executed, statement)
	for text, response := range s.responses {
		if strings.Contains(statement, text) {
			return response
		}
	}
	return failure(gocql.ErrCodeInvalid)
}

func (s *fakeServer) statements() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.executed)
}
