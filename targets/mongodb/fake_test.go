package mongodb

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"
	"go.mongodb.org/mongo-driver/v2/x/mongo/driver/wiremessage"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/workloads"
)

var _ interface {
	workloads.RegisterClient
	workloads.ListClient
	workloads.SetClient
	workloads.CounterClient
	workloads.TxnClient
	workloads.BankClient
} = (*Client)(nil)

const (
	fakeAddress = "n1:27017"
	fakePrimary = `{"ok": 1, "isWritablePrimary": true, "ismaster": true, "setName": "rs", "hosts": ["n1:27017"], "me": "n1:27017",
		"primary": "n1:27017", "maxWireVersion": 25, "logicalSessionTimeoutMinutes": 30, "maxWriteBatchSize": 100,
		"maxBsonObjectSize": 1000000, "maxMessageSizeBytes": 1000000}`
	// crash is a response that takes the server down instead.
	crash = "crash"
)

// fakeServer imitates a primary. It has a response in extended JSON for some commands, and accepts the others.
type fakeServer struct {
	responses map[string]string
	isDown    atomic.Bool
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

// serve handles one request, and reports whether the connection stays open.
func (s *fakeServer) serve(conn net.Conn) bool {
	header := make([]byte, 16)
	if _, err := io.ReadFull(conn, header); err != nil {
		return false
	}
	body := make([]byte, int(binary.LittleEndian.Uint32(header))-len(header))
	if _, err := io.ReadFull(conn, body); err != nil || s.isDown.Load() {
		return false
	}
	_, request, _, code, _, _ := wiremessage.ReadHeader(header)

	// Only the handshake uses the old format. In the new one, the command follows the flags and the type of its section.
	name, responseCode, prefix := "hello", wiremessage.OpReply, []byte{16: 1, 19: 0}
	if code == wiremessage.OpMsg {
		command, _, _ := bsoncore.ReadDocument(body[5:])
		name, responseCode, prefix = command.Index(0).Key(), wiremessage.OpMsg, make([]byte, 5)
	}
	text, isScripted := s.responses[name]
	switch {
	case text == crash:
		s.isDown.Store(true)
		return false
	case !isScripted && (name == "hello" || strings.EqualFold(name, "isMaster")):
		text = fakePrimary
	case !isScripted:
		text = `{"ok": 1, "n": 1}`
	}

	var document bson.Raw
	if err := bson.UnmarshalExtJSON([]byte(text), false, &document); err != nil {
		panic(err)
	}
	start, response := wiremessage.AppendHeaderStart(nil, 0, request, responseCode)
	response = append(append(response, prefix...), document...)
	_, err := conn.Write(bsoncore.UpdateLength(response, start, int32(len(response))))
	return err == nil
}

// client returns a client, and the context of an operation. The caller must be in a bubble of synctest, where a timeout costs no time.
func (s *fakeServer) client(t *testing.T, chosen style) (*Client, context.Context) {
	t.Helper()
	options := driverOptions(dialers{fakeAddress: s.dial}, []string{fakeAddress}, product.Login{}).SetReplicaSet("rs")
	connected, err := mongo.Connect(chosen.apply(options, "n1"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = driver{connected}.Close() })
	c, err := newClient(connected.Database("capsize"), chosen, false)
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	t.Cleanup(cancel)
	return c, ctx
}

// found returns the response to a find.
func found(documents ...string) string {
	return `{"ok": 1, "cursor": {"id": {"$numberLong": "0"}, "ns": "capsize.capsize", "firstBatch": [` + strings.Join(documents, ",") + `]}}`
}
