package nats

import (
	"encoding/binary"
	"fmt"
	"testing"

	"github.com/capsize-dev/capsize/internal/datastore/wire/wiretest"
)

const serverID = "12345678"

func words(numbers ...uint64) string {
	var data []byte
	for _, number := range numbers {
		data = binary.LittleEndian.AppendUint64(data, number)
	}
	return string(data)
}

func rmsg(arguments, payload string) string {
	return fmt.Sprintf("RMSG %s %d\r\n%s\r\n", arguments, len(payload), payload)
}

// appendPayload encodes an append with commit index 10, and an entry of each type.
func appendPayload(term, previous uint64, types ...byte) string {
	payload := serverID + words(term, 10, 1, previous) + string([]byte{byte(len(types)), 0})
	for _, entryType := range types {
		payload += string([]byte{3, 0, 0, 0, entryType, '\r', '\n'})
	}
	return payload
}

var greeting = wiretest.Dialer(`CONNECT {"pass":"secret"}`+"\r\nPING\r\n", "route handshake: and 1 more [plumbing]")

func TestLabelsOfRaftGroups(t *testing.T) {
	const appends = "$NRG.AE.S-R3F-abc $NRG.R.stream"
	accepted := rmsg("$NRG.R.stream", words(4, 12)+serverID+"\x01")
	wiretest.Check(t, newLabeler, greeting,
		wiretest.Dialer(rmsg("$NRG.V.S-R3F-abc $NRG.R.votes", words(4, 3, 11)+serverID), "vote request, term 4: last entry 11 of term 3"),
		wiretest.Acceptor(rmsg("$NRG.R.votes", words(4)+serverID+"\x03"), "vote granted, term 4"),
		wiretest.Acceptor(rmsg("$NRG.R.votes", words(5)+serverID+"\x02"), "vote refused, term 5"),
		wiretest.Dialer(rmsg("$SYS $NRG.AE._meta_ $NRG.R.meta", appendPayload(2, 7)), "meta heartbeat: its own term 2, commit 10"),
		wiretest.Dialer(rmsg("$NRG.AE.C-R3F-abc $NRG.R.c", appendPayload(1, 7, 0)), "consumer append entries: its own term 1, entry 8, commit 10"),
		wiretest.Dialer(rmsg(appends, appendPayload(4, 11, 0, 0)), "append entries, term 4: entry 12, commit 10 [leader]"),
		wiretest.Dialer(rmsg("$NRG.AE._meta_ $NRG.R.meta", appendPayload(2, 7, 0))+rmsg(appends, appendPayload(4, 12)),
			"heartbeat, term 4: commit 10, and 1 more [leader]"),
		wiretest.Acceptor(accepted, "entries accepted, term 4: up to entry 12"),
		wiretest.Acceptor(accepted, "heartbeat accepted, term 4: last entry 12"),
		wiretest.Dialer(rmsg(appends, appendPayload(4, 12, 5)), "timeout now, term 4: leadership transfer"),
		wiretest.Dialer(rmsg("$NRG.AE._meta_ $NRG.R.meta", appendPayload(2, 8, 6)), "meta snapshot broadcast: its own term 2, entry 9, commit 10"),
		wiretest.Acceptor(rmsg("$NRG.P.S-R3F-abc", "entry"), "proposal"),
		wiretest.Acceptor(rmsg("$NRG.R.meta", words(3, 7)+serverID+"\x00"), "meta entries rejected: its own term 3, last entry 7"),
	)
}

func TestLabelsOfACatchUpDoNotInventALeader(t *testing.T) {
	const catchUp = "$NRG.CR.inbox $NRG.R.stream"
	wiretest.Check(t, newLabeler, greeting,
		wiretest.Dialer(rmsg("$NRG.AE.S-R3F-abc $NRG.R.stream", appendPayload(4, 12)), "heartbeat, term 4: commit 10 [leader]"),
		wiretest.Acceptor(rmsg("$NRG.R.stream $NRG.CR.inbox", words(1, 2)+serverID+"\x00"), "catch-up request: last entry 2 of term 1"),
		wiretest.Dialer(rmsg(catchUp, appendPayload(4, 5, 6, 2)), "install snapshot, term 4: up to entry 5 [leader]"),
		wiretest.Dialer(rmsg(catchUp, appendPayload(2, 5, 0)), "catch-up entries: entry 6 of term 2"),
		wiretest.Dialer(rmsg(catchUp, appendPayload(2, 6, 0)+"\x04"), "catch-up entries, term 4: entry 7 of term 2 [leader]"),
	)
}

func TestLabelsOfOtherRouteOperations(t *testing.T) {
	wiretest.Check(t, newLabeler, greeting,
		wiretest.Acceptor("RS+ $G orders.>\r\n", "subscribe: $G orders.> [plumbing]"),
		wiretest.Dialer("HMSG $G $KV.b.k + _INBOX.a workers 6 8\r\nPING\r\n", "forwarded write: $KV.b.k"),
		wiretest.Dialer("42\r\n", "rest of forwarded write: $KV.b.k"),
		wiretest.Acceptor(rmsg("$G _INBOX.a", "{}"), "response to client: _INBOX.a"),
	)
	wiretest.Check(t, newLabeler, wiretest.Dialer("PING\r\n", ""), wiretest.Acceptor("INFO {}\r\n", ""))
}

func TestLabelerKeepsLittleOfAPayload(t *testing.T) {
	wiretest.CheckMemory(t, newLabeler, greeting, wiretest.Dialer("RMSG $NRG.AE._meta_ 999999999\r\n", ""), wiretest.Dialer("x", ""))
}
