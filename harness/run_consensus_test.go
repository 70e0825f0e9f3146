package harness

import (
	"strings"
	"testing"
	"time"
)

func TestWhatAReplicatedLogMayNotDo(t *testing.T) {
	leads := func(node string, term uint64) Event { return Event{Kind: NodeLeads, Node: node, Term: term} }
	applied := func(node string, index uint64, hash string) Event {
		return Event{Kind: NodeApplied, Node: node, Index: index, Hash: hash}
	}
	for name, c := range map[string]struct {
		events []Event
		breaks Guarantee
		say    string
	}{
		"two leaders in one term":  {[]Event{leads("n1", 4), leads("n2", 4)}, OneLeader, "n1 and n2 were both leader in term 4"},
		"one after the other":      {[]Event{leads("n1", 4), leads("n2", 5), leads("n1", 6)}, "", ""},
		"one says it twice":        {[]Event{leads("n1", 4), leads("n1", 4)}, "", ""},
		"terms are not known":      {[]Event{leads("n1", 0), leads("n2", 0)}, "", ""},
		"different entries":        {[]Event{applied("n1", 7, "aa"), applied("n3", 7, "bb")}, SameEntries, "n1 and n3 applied different entries (at log index 7 or earlier)"},
		"others after a restart":   {[]Event{applied("n1", 7, "aa"), applied("n1", 7, "bb")}, SameEntries, "n1 applied different entries before and after its restart"},
		"an applied entry is gone": {[]Event{{Kind: NodeRemoved, Node: "n2", Index: 7}}, SameEntries, "n2 removed entry 7 from its log"},
		"the same entries":         {[]Event{applied("n1", 7, "aa"), applied("n3", 7, "aa"), applied("n3", 8, "bb")}, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			test := fakeTest(t)
			test.Target = eventful{after: 4 * time.Second, events: c.events}
			res, err := inBubble(t, test)
			if err != nil || (c.breaks == "") != (res.Verdict == Valid) || !strings.Contains(res.Reason, c.say) {
				t.Fatalf("%s (%s), error %v", res.Verdict, res.Reason, err)
			}
			if c.breaks != "" && (len(res.Findings) != 1 || res.Findings[0].Guarantee != c.breaks) {
				t.Errorf("findings %+v", res.Findings)
			}
		})
	}
}
