package etcd

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/capsize-dev/capsize/internal/datastore/wire/wiretest"
)

// protobuf encodes pairs of a field number and an int or a string. The tests spell out the numbers of raft.proto.
func protobuf(pairs ...any) string {
	var data []byte
	for i := 0; i < len(pairs); i += 2 {
		field := protowire.Number(pairs[i].(int))
		switch value := pairs[i+1].(type) {
		case int:
			data = protowire.AppendVarint(protowire.AppendTag(data, field, protowire.VarintType), uint64(value))
		case string:
			data = protowire.AppendString(protowire.AppendTag(data, field, protowire.BytesType), value)
		}
	}
	return string(data)
}

// peerMessage encodes a message of term 4.
func peerMessage(kind int, pairs ...any) string {
	return protobuf(1, kind, 2, 1, 3, 2, 4, 4) + protobuf(pairs...)
}

func eightBytes(number int) string { return string(binary.BigEndian.AppendUint64(nil, uint64(number))) }
func sized(data string) string     { return eightBytes(len(data)) + data }
func chunk(data string) string     { return fmt.Sprintf("%x\r\n%s\r\n", len(data), data) }

func openStream(name string, writes ...wiretest.Write) []wiretest.Write {
	return append([]wiretest.Write{
		wiretest.Dialer("GET /raft/stream/"+name+"/8e9e HTTP/1.1\r\n\r\n", "stream request [plumbing]"),
		wiretest.Acceptor("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n", "stream opened [plumbing]"),
	}, writes...)
}

func TestLabelsOfTheMessageStream(t *testing.T) {
	one := func(message, want string) wiretest.Write { return wiretest.Acceptor(chunk(sized(message)), want) }
	rejection := sized(peerMessage(4, 6, 12, 10, 1, 11, 7))
	cut := len(rejection) - 4
	wiretest.Check(t, newLabeler, openStream("message",
		one(protobuf(1, 8, 3, 0), "link heartbeat [plumbing]"),
		one(peerMessage(8, 8, 11, 12, "id"), "heartbeat, term 4: commit 11, for a read index [leader]"),
		one(peerMessage(9), "heartbeat accepted, term 4"),
		one(peerMessage(17, 5, 3, 6, 9), "pre-vote request, term 4: last entry 9 of term 3"),
		one(peerMessage(18, 10, 1), "pre-vote refused, term 4"),
		one(peerMessage(5, 5, 3, 6, 9), "vote request, term 4: last entry 9 of term 3"),
		one(peerMessage(4, 6, 12), "entries accepted, term 4: up to entry 12"),
		one(peerMessage(4), "stale leader rejected, term 4"),
		one(peerMessage(14), "timeout now, term 4"),
		one(peerMessage(15), "read index, term 4"),
		one(peerMessage(16, 6, 12), "read index response, term 4: commit 12"),
		wiretest.Acceptor(chunk(rejection[:cut]), ""), // it would look like an acceptance
		wiretest.Acceptor(chunk(rejection[cut:]), "entries rejected, term 4: no match at entry 12, retry from 8"),
		wiretest.Acceptor(chunk(sized(peerMessage(9))+sized(peerMessage(6))+sized(peerMessage(2))), "vote granted, term 4: and 2 more"),
	)...)
}

func TestLabelsOfTheAppendStream(t *testing.T) {
	whole := "\x02" + sized(peerMessage(3, 6, 11, 7, "a", 7, "b", 8, 10))
	short := "\x01" + eightBytes(2) + sized("c") + sized("d") + eightBytes(13)
	long := "\x02" + sized(peerMessage(3, 6, 15, 7, strings.Repeat("e", maxDecoded), 7, "f"))
	wiretest.Check(t, newLabeler, openStream("msgapp",
		wiretest.Acceptor(chunk("\x00"), "link heartbeat [plumbing]"),
		wiretest.Acceptor(chunk(whole), "append entries, term 4: entries 12 to 13, commit 10 [leader]"),
		wiretest.Acceptor(chunk(short[:12]), "append entries, term 4: entries 14 to 15 [leader]"),
		wiretest.Acceptor(chunk(short[12:]), "rest of append entries, term 4: entries 14 to 15, commit 13 [leader]"),
		wiretest.Acceptor(chunk("\x01"+eightBytes(0)+eightBytes(15)), "commit update, term 4: commit 15 [leader]"),
		wiretest.Acceptor(chunk(long), "append entries, term 4: from entry 16 [leader]"),
		wiretest.Acceptor(chunk(short), "append entries, term 4: commit 13 [leader]"),
	)...)
}

const snapshotRequest = "POST /raft/snapshot HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"

func TestLabelsOfPeerRequests(t *testing.T) {
	const noContent = "HTTP/1.1 204 No Content\r\n\r\n"
	vote := peerMessage(6, 10, 1)
	snapshot := sized(peerMessage(7, 9, protobuf(1, "data", 2, protobuf(2, 40, 3, 3))))
	wiretest.Check(t, newLabeler,
		wiretest.Dialer(fmt.Sprintf("POST /raft HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s", len(vote), vote), "vote refused, term 4"),
		wiretest.Acceptor(noContent, "message received [plumbing]"),
		wiretest.Dialer(snapshotRequest+chunk(snapshot), "install snapshot, term 4: up to entry 40 [leader]"),
		wiretest.Dialer(chunk("database")+"0\r\n\r\n", "rest of install snapshot, term 4: up to entry 40 [leader]"),
		wiretest.Acceptor(noContent, "snapshot received"),
		wiretest.Dialer("GET /version HTTP/1.1\r\n\r\n", ""),
		wiretest.Dialer("GET /raft/probing HTTP/1.1\r\n\r\n", "probe [plumbing]"),
	)
}

func TestLabelerKeepsLittleOfASnapshot(t *testing.T) {
	wiretest.CheckMemory(t, newLabeler, wiretest.Dialer(snapshotRequest+chunk(eightBytes(1<<40)), ""),
		wiretest.Dialer(chunk(strings.Repeat("x", 4096)), ""))
}
