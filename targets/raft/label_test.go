package raft

import (
	"bytes"
	"encoding/gob"
	"net/rpc"
	"testing"

	"github.com/capsize-dev/capsize/internal/datastore/wire/wiretest"
)

// gobWriter returns a function that encodes values as the next part of one stream.
func gobWriter(t *testing.T) func(values ...any) string {
	var out bytes.Buffer
	encoder := gob.NewEncoder(&out)
	return func(values ...any) string {
		for _, value := range values {
			if err := encoder.Encode(value); err != nil {
				t.Fatal(err)
			}
		}
		return string(out.Next(out.Len()))
	}
}

func TestLabelsOfForwardedCalls(t *testing.T) {
	request := gobWriter(t)
	response := gobWriter(t)
	long := response(rpc.Response{Seq: 1}, Answer{Outcome: done, Elements: make([]int64, 500)})
	wiretest.Check(t, newLabeler,
		wiretest.Dialer("api cluster\n", "preface [plumbing]"),
		wiretest.Acceptor("+", "preface accepted [plumbing]"),
		wiretest.Dialer(request(rpc.Request{Seq: 0}, Call{Op: opCAS, Key: "k1"}), "forwarded write: cas k1"),
		wiretest.Dialer(request(rpc.Request{Seq: 1}, Call{Op: opList, Key: "k2"}), "forwarded read: list k2"),
		wiretest.Acceptor(long[:len(long)-100], "forwarded read response: list k2"),
		wiretest.Acceptor(long[len(long)-100:], "rest of forwarded read response: list k2, ok"),
		wiretest.Acceptor(response(rpc.Response{Seq: 0}, Answer{Outcome: notApplied}), "forwarded write response: cas k1, fail"),
	)
}

func TestLabelsOfTheLibraryFollowThePreface(t *testing.T) {
	const heartbeat = "\x00\x82\xafProtocolVersion\x03\xa4Term\x04"
	wiretest.Check(t, newLabeler,
		wiretest.Dialer("raft cluster n2\n", "preface [plumbing]"),
		wiretest.Acceptor("+", "preface accepted [plumbing]"),
		wiretest.Dialer(heartbeat, "heartbeat, term 4 [leader]"),
	)
	wiretest.Check(t, newLabeler, wiretest.Dialer("other cluster\n", ""), wiretest.Acceptor("+", ""))
}

func TestLabelerKeepsLittleOfAGobStream(t *testing.T) {
	for _, start := range []string{"\xfc\x7f\xff\xff\xff\x02", ""} { // a huge value; endless definitions
		wiretest.CheckMemory(t, newLabeler,
			wiretest.Dialer("api cluster\n", ""), wiretest.Acceptor("+", ""), wiretest.Dialer(start, ""), wiretest.Dialer("\x04\x01abc", ""))
	}
}
