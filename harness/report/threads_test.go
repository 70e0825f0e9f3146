package report

import (
	"bytes"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/nights"
)

func TestANightSaysOnceWhichTargetsHadThreads(t *testing.T) {
	native := harness.ThreadLimit{Runtime: harness.NativeRuntime}
	var history []nights.Run
	for target, threads := range map[string]harness.ThreadLimit{"kv": native, "queue": native, "serial": {}} {
		for seed := range uint64(3) {
			history = append(history, nights.Run{
				Night: "1", Cell: target, Target: target, Faults: "swarm", Seed: seed, Virtual: true, Verdict: harness.Valid, Threads: threads,
			})
		}
	}
	n := nights.Judge(nights.State{Name: "1", Finished: true}, history)

	var text, markdown bytes.Buffer
	if err := NightText(&text, n, "nightly.html", TextOptions{}); err != nil {
		t.Fatal(err)
	}
	if err := NightMarkdown(&markdown, n); err != nil {
		t.Fatal(err)
	}
	for _, output := range []string{text.String(), markdown.String()} {
		words := strings.Join(strings.Fields(strings.ReplaceAll(output, `\`, "")), " ")
		if strings.Count(words, "switched only at system calls") != 1 || !strings.Contains(words, "runtime: native") {
			t.Errorf("want one note with the runtime:\n%s", output)
		}
	}
	if rows := threadRows(n.Threaded); rows[0].Name != "kv, queue" {
		t.Errorf("the rows are %+v", rows)
	}
}
