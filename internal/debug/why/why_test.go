package why

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/host/store"
)

func TestAMomentIsNamedOnlyIfTheRiseIsSignificant(t *testing.T) {
	point := func(failed int) *Point { return &Point{At: time.Second, Rate: stats.Rate{Hits: failed, Runs: 20}} }
	for want, m := range map[string]Moment{
		"kill begins 0 of 20 futures fail before it, and 20 of 20 after it (≥83%)": {Before: point(0), After: point(20)},
		"none found: failure becomes more likely only gradually":                   {Before: point(8), After: point(12)},
		"none found: the outcome depends on timing after 1.000 s":                  {Before: point(1)},
		"none: futures fail from the start":                                        {After: point(19)},
	} {
		m.Event = "kill begins"
		if got := fmt.Sprint((&Explanation{Moment: &m}).MomentConclusions()); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestEveryFaultIsAccountedFor(t *testing.T) {
	e := Explanation{Futures: 10, Violation: Violation{Faults: 9}}
	for i, need := range []Need{Unclear, Unclear, NotNeeded, Unclear, Needed, NotNeeded} {
		e.Faults = append(e.Faults, Fault{Name: fmt.Sprint("f", i), Evidence: Evidence{Need: need}})
	}

	var texts []string
	for _, c := range e.FaultConclusions() {
		texts = append(texts, c.Text)
	}
	const want = "1 earlier fault: unclear; f1: unclear; f3: unclear; f4: needed; 3 other faults: not tested; 2 other faults: not needed"
	if got := strings.Join(texts, "; "); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestReadRefusesWhatItDoesNotUnderstand(t *testing.T) {
	folder := store.Folder{Dir: t.TempDir()}
	if e, err := Read(folder); e != nil || err != nil {
		t.Errorf("a run without an explanation: %v, %v", e, err)
	}

	for _, content := range []string{`{`, `{"schema":"capsize.why/2"}`, `{"schema":"capsize.why/1","moment":{"after":{"runs":-1}}}`} {
		if err := os.WriteFile(folder.Path(store.WhyFile), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Read(folder); err == nil {
			t.Errorf("%s was accepted", content)
		}
	}
}
