package runreport

import (
	"strings"
	"testing"
	"unicode"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

// withWire gives each operation of the first example a request and a response.
func withWire(in figure.Input, request, response string) figure.Input {
	in.Wire = map[int]wiretap.Operation{}
	for _, op := range in.Results.Findings[0].Ops {
		in.Wire[op.Index] = wiretap.Operation{Messages: []wiretap.Message{{Sent: request}, {Received: response}}}
	}
	return in
}

func TestAnIssueHasNothingOfTheMachine(t *testing.T) {
	const traces = "/srv/acme/db/main.go /home/dana/.conf /Users/kim/go /root/go on buildbox-7, but /data/root/wal"
	page := Issue(IssueInput{
		Input: withWire(reporttest.Violation(200), "GET k", traces), Setups: map[string]string{"n1": "cd /srv/acme"},
		PrivateDirs: []string{"/srv/acme", "/", ""}, Hostname: "buildbox-7",
	})
	for _, want := range []string{
		"> GET k", "< …/db/main.go ~/.conf ~/go ~/go on HOST, but /data/root/wal", "cd …",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q:\n%s", want, page)
		}
	}
	if strings.Contains(page, "capsize") || strings.Contains(page, "--promises") {
		t.Errorf("the page needs knowledge of capsize:\n%s", page)
	}
}

func TestAnIndeterminateOperationIsNotShownAsAcknowledged(t *testing.T) {
	in := withWire(reporttest.Violation(200), "PUT k 1", "")
	first := &in.Results.Findings[0].Ops[0]
	first.Outcome, first.ReturnMS, first.Error = history.Info, nil, "timeout"
	if e := exchangesOf(in)[0]; !strings.HasSuffix(e.Text, "unknown: timeout)") || strings.Contains(e.Title, "ack") {
		t.Errorf("got %+v", e)
	}
}

func TestTheTextOfAServerStaysTextInAnIssue(t *testing.T) {
	for _, evil := range append(reporttest.HostileStrings(), "\n```\n<script> @team") {
		page := Issue(IssueInput{
			Input: withWire(reporttest.Poisoned(evil), evil, evil), Setups: map[string]string{evil: evil},
		})
		fence := ""
		for line := range strings.SplitSeq(page, "\n") {
			switch {
			case strings.ContainsFunc(line, unicode.IsControl):
				t.Fatalf("a control character in %.200q", line)
			case fence == "" && strings.HasPrefix(line, "```"):
				fence = strings.TrimSuffix(line, "text")
			case fence != "" && strings.HasPrefix(strings.TrimSpace(line), fence):
				fence = ""
			case fence == "" && strings.ContainsAny(line, "<@"):
				t.Fatalf("markup in %.200q", line)
			}
		}
		if fence != "" || len(page) > 65_536 {
			t.Errorf("the page for %.40q has %d bytes, and ends in the block %q", evil, len(page), fence)
		}
	}
}
