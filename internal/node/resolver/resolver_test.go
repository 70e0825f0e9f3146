package resolver

import (
	"net/netip"
	"testing"

	"golang.org/x/net/dns/dnsmessage"
)

func TestResponsesFollowTheHostsFile(t *testing.T) {
	const hosts = "10.0.0.1 app-1 app\n10.0.0.2 app-2 app # old\n10.0.0.2 alias\nfd00::1 six\nnonsense app\n\n"
	for _, c := range []struct {
		name string
		kind dnsmessage.Type
		want string
	}{
		{"App.", dnsmessage.TypeA, "RCodeSuccess 10.0.0.1 10.0.0.2"},
		{"app.", dnsmessage.TypeAAAA, "RCodeSuccess"},
		{"six.", dnsmessage.TypeAAAA, "RCodeSuccess fd00::1"},
		{"2.0.0.10.in-addr.arpa.", dnsmessage.TypePTR, "RCodeSuccess app-2."},
		{"old.", dnsmessage.TypeA, "RCodeNameError"},
		{"app.example.", dnsmessage.TypeA, "RCodeNameError"},
	} {
		question := dnsmessage.Question{Name: dnsmessage.MustNewName(c.name), Type: c.kind, Class: dnsmessage.ClassINET}
		m := dnsmessage.Message{Header: dnsmessage.Header{ID: 7}, Questions: []dnsmessage.Question{question}}
		query, _ := m.Pack()
		response, err := Zone{hosts: []byte(hosts)}.Respond(query)
		if err != nil || m.Unpack(response) != nil || m.ID != 7 || !m.Response || describe(m) != c.want {
			t.Errorf("%s %s: got %q with the header %+v and the error %v, want %q", c.kind, c.name, describe(m), m.Header, err, c.want)
		}
		if _, err := (Zone{hosts: []byte(hosts)}).Respond(query[:len(query)-1]); err == nil {
			t.Errorf("%s %s: a truncated query got a response", c.kind, c.name)
		}
	}
}

func describe(m dnsmessage.Message) string {
	text := m.RCode.String()
	for _, answer := range m.Answers {
		switch body := answer.Body.(type) {
		case *dnsmessage.AResource:
			text += " " + netip.AddrFrom4(body.A).String()
		case *dnsmessage.AAAAResource:
			text += " " + netip.AddrFrom16(body.AAAA).String()
		case *dnsmessage.PTRResource:
			text += " " + body.PTR.String()
		}
	}
	return text
}
