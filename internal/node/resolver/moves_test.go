package resolver

import (
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/net/dns/dnsmessage"
)

// viewOf returns what a node knows when db has left 10.0.0.20 for 10.0.0.9.
func viewOf(node string, isAway bool) View {
	first, spare := netip.MustParseAddr("10.0.0.20"), netip.MustParseAddr("10.0.0.9")
	return View{Node: node, Moves: Moves{{Node: "db", Addresses: []netip.Addr{first, spare}, Current: spare, IsAway: isAway}}}
}

func TestAHostsFileFollowsAMoveAndAlwaysGrows(t *testing.T) {
	const others = "127.0.0.1 localhost\n# 10.0.0.20 old\n10.0.0.2 added\n"
	root := t.TempDir()
	name := filepath.Join(root, HostsFile)
	if err := os.Mkdir(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	before := others + "10.0.0.20\tdb alias\n"
	if err := os.WriteFile(name, []byte(before), 0o644); err != nil {
		t.Fatal(err)
	}

	for _, step := range []struct {
		view View
		want string
	}{
		{viewOf("db", true), "10.0.0.9\tdb alias"},
		{viewOf("app", true), "#away 10.0.0.9\tdb alias"},
		{viewOf("app", false), "10.0.0.9\tdb alias"},
	} {
		if err := step.view.UpdateRoot(root); err != nil {
			t.Fatal(err)
		}
		after, _ := os.ReadFile(name)
		if strings.TrimRight(string(after), "\n") != others+step.want || len(after) <= len(before) {
			t.Fatalf("for %+v, the file has changed from %q to %q, want %q", step.view, before, after, step.want)
		}
		before = string(after)
	}
}

func ask(t *testing.T, name string, kind dnsmessage.Type, respond func(query []byte) ([]byte, error)) (m dnsmessage.Message) {
	t.Helper()
	question := dnsmessage.Question{Name: dnsmessage.MustNewName(name), Type: kind, Class: dnsmessage.ClassINET}
	query, _ := (&dnsmessage.Message{Questions: []dnsmessage.Question{question}}).Pack()
	response, err := respond(query)
	if err != nil || m.Unpack(response) != nil || !m.Response || m.Questions[0].Name.String() != name {
		t.Fatalf("%s: got %+v and the error %v", name, m, err)
	}
	return m
}

func TestOnlyAZoneFileHasTheShortTTL(t *testing.T) {
	for file, want := range map[string]uint32{HostsFile: 600, ZoneFile: 5} {
		zone := ReadZone(func(name string) ([]byte, error) {
			if name != file {
				return nil, fs.ErrNotExist
			}
			return []byte("10.0.0.1 db\n"), nil
		})
		if got := ask(t, "db.", dnsmessage.TypeA, zone.Respond).Answers[0].Header.TTL; got != want {
			t.Errorf("with %s, the TTL is %d, want %d", file, got, want)
		}
	}
}

func TestTheRelayCorrectsDockersResponses(t *testing.T) {
	docker := Zone{[]byte("10.0.0.20 db pool\n10.0.0.3 pool\n192.0.2.1 db.example\n"), dockerTTLSeconds}
	for _, c := range []struct {
		name        string
		kind        dnsmessage.Type
		away, after string
	}{
		{"db.", dnsmessage.TypeA, "RCodeNameError", "RCodeSuccess 10.0.0.9"},
		{"pool.", dnsmessage.TypeA, "RCodeSuccess 10.0.0.3", "RCodeSuccess 10.0.0.9 10.0.0.3"},
		{"pool.", dnsmessage.TypeAAAA, "RCodeSuccess", "RCodeSuccess"},
		{"db.example.", dnsmessage.TypeA, "RCodeNameError", "RCodeSuccess 192.0.2.1"},
		{"9.0.0.10.in-addr.arpa.", dnsmessage.TypePTR, "RCodeNameError", "RCodeSuccess db."},
		{"20.0.0.10.in-addr.arpa.", dnsmessage.TypePTR, "RCodeNameError", "RCodeNameError"},
	} {
		for isAway, want := range map[bool]string{true: c.away, false: c.after} {
			m := ask(t, c.name, c.kind, func(query []byte) ([]byte, error) {
				return viewOf("app", isAway).Relay(query, []string{"example"}, docker.Respond)
			})
			if describe(m) != want {
				t.Errorf("%s %s, away %t: got %q, want %q", c.kind, c.name, isAway, describe(m), want)
			}
			for _, answer := range m.Answers {
				if answer.Header.TTL != shortTTLSeconds || answer.Header.Name.String() != c.name {
					t.Errorf("%s %s: got the record %v", c.kind, c.name, answer.Header)
				}
			}
		}
	}
}
