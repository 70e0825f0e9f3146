package browse

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
)

// plainReader reads runs whose run.json has three words: the verdict, the target and the fault.
type plainReader struct {
	reads atomic.Int64
	delay time.Duration
}

func (p *plainReader) Describe(_ context.Context, f store.Folder) Entry {
	p.reads.Add(1)
	time.Sleep(p.delay)
	text, _ := os.ReadFile(f.Path(store.RunFile))
	words := append(strings.Fields(string(text)), "", "", "")
	verdict := harness.Valid
	if words[0] == "violation" {
		verdict = harness.Invalid
	}
	return Entry{Outcome: outcomeOf(verdict), Targets: words[1:2], Faults: words[2:3], Text: "<" + f.ID() + ">"}
}

func (p *plainReader) RunPage(_ context.Context, w io.Writer, f store.Folder) error {
	text, err := os.ReadFile(f.Path(store.RunFile))
	fmt.Fprintf(w, "built from %s", text)
	return err
}

func (p *plainReader) ComparisonPage(io.Writer, *comparefile.File) error { return nil }

// site is a served directory.
type site struct {
	*testing.T
	dir     string
	reader  *plainReader
	results *Results
}

func newSite(t *testing.T) site {
	s := site{T: t, dir: filepath.Join(t.TempDir(), "results"), reader: new(plainReader)}
	s.write("README", "")
	results, err := Open(s.dir, s.reader)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = results.Close() })
	s.results = results
	return s
}

func (s site) write(name, text string) {
	s.Helper()
	path := filepath.Join(s.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		s.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		s.Fatal(err)
	}
}

func (s site) request(method, address string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	s.results.ServeHTTP(w, httptest.NewRequestWithContext(s.Context(), method, address, nil))
	return w
}

func (s site) get(path string) string { return s.request("GET", "http://localhost"+path).Body.String() }

// listed returns those of some runs that a page lists.
func (s site) listed(path string, runs ...string) (found []string) {
	page := s.get(path)
	for _, run := range runs {
		if strings.Contains(page, "&lt;"+run+"&gt;") {
			found = append(found, run)
		}
	}
	return found
}

func TestFilters(t *testing.T) {
	s := newSite(t)
	s.write("runs/a/run.json", "valid etcd kill")
	s.write("runs/b/run.json", "violation etcd partition")
	s.write("nights/runs/c/run.json", "violation redis kill")
	for query, want := range map[string]string{
		"": "a b c", "verdict=violation": "b c", "target=etcd": "a b", "fault=kill": "a c", "verdict=violation&fault=kill": "c",
		"target=other": "", "kind=runs&page=99": "a b c", "page=-1": "a b c",
	} {
		if got := strings.Join(s.listed("/?"+query, "a", "b", "c"), " "); got != want {
			t.Errorf("%q lists %q, want %q", query, got, want)
		}
	}
}

func TestOnlyNewRunsAreRead(t *testing.T) {
	s := newSite(t)
	s.write("runs/a/run.json", "valid")
	s.write("runs/b/run.json", "valid")
	s.get("/")

	s.write("runs/c/run.json", "valid")
	if err := os.RemoveAll(filepath.Join(s.dir, "runs/a")); err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(s.listed("/", "a", "b", "c")); got != "[b c]" || s.reader.reads.Load() != 3 {
		t.Errorf("the index lists %s after %d reads, want [b c] after 3", got, s.reader.reads.Load())
	}
}

func TestTheIndexDoesNotWaitForEveryRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.reader.delay = readingTime
		const runs = 1000
		for i := range runs {
			s.write(fmt.Sprintf("runs/%04d/run.json", i), "valid")
		}

		began := time.Now()
		first := s.get("/")
		if !strings.Contains(first, "&lt;0999&gt;") || !strings.Contains(first, "incomplete") || time.Since(began) > time.Second {
			t.Errorf("after %s, the page lacks the newest run or does not say that it is incomplete:\n%s", time.Since(began), first)
		}

		s.reader.delay = 0
		whole := s.get("/")
		if strings.Contains(whole, "incomplete") || strings.Count(whole, "<tr><td") != pageRows || s.reader.reads.Load() != runs {
			t.Errorf("after %d reads, the page is incomplete or does not have %d rows:\n%s", s.reader.reads.Load(), pageRows, whole)
		}
		if s.listed("/?kind=runs&page=9", "0000") == nil {
			t.Error("the last page lacks the oldest run")
		}
	})
}

func TestNothingOutsideIsServed(t *testing.T) {
	const secret = "s3cret"
	s := newSite(t)
	s.write("../outside/run.json", "valid "+secret)
	s.write("../outside/report.html", secret)
	s.write(".git/config", secret)
	s.write("runs/a/run.json", "valid")
	s.write("runs/b/README", "")
	for link, target := range map[string]string{
		"linked": "../outside", "runs/a/history.jsonl": "../../../outside/run.json", "runs/b/run.json": "../../../outside/run.json",
	} {
		if err := os.Symlink(target, filepath.Join(s.dir, link)); err != nil {
			t.Skip("cannot make a symbolic link:", err)
		}
	}

	for _, path := range []string{
		"/files/../outside/report.html", "/files/%2e%2e/outside/report.html", "/files/" + filepath.ToSlash(s.dir) + "/../outside/report.html",
		"/files/linked/report.html", "/files/linked/", "/files/runs/a/history.jsonl", "/files/runs/a/report.html", "/files/runs/b/report.html",
		"/files/.git/config",
	} {
		if w := s.request("GET", "http://localhost"+path); w.Code == http.StatusOK || strings.Contains(w.Body.String(), secret) {
			t.Errorf("%s: %d %s", path, w.Code, w.Body)
		}
	}
	if index := s.get("/"); strings.Contains(index, secret) || s.reader.reads.Load() != 0 {
		t.Errorf("a run with a file outside was read:\n%s", index)
	}
}

func TestOnlyLocalReadsAreServed(t *testing.T) {
	s := newSite(t)
	for _, c := range []struct {
		method, address string
		want            int
	}{
		{"GET", "http://127.0.0.1:8427/files/README", http.StatusOK},
		{"GET", "http://example.com:8427/files/README", http.StatusForbidden},
		{"PUT", "http://localhost/files/README", http.StatusMethodNotAllowed},
		{"DELETE", "http://localhost/files/README", http.StatusMethodNotAllowed},
		{"GET", "http://localhost/files/none/report.html", http.StatusNotFound},
	} {
		if got := s.request(c.method, c.address).Code; got != c.want {
			t.Errorf("%s %s: %d, want %d", c.method, c.address, got, c.want)
		}
	}
}

func TestTrends(t *testing.T) {
	names := []string{"2026-03-01 02:00:00.000", "2026-03-02 02:00:00.000", "2026-03-03 02:00:00.000"}
	run := func(night int, verdict harness.Validity, available, p99 float64) nights.Run {
		observed := nights.ObservationsOf(harness.Results{Verdict: verdict, Findings: []harness.Finding{{Name: "lost write", Promised: true}}})
		return nights.Run{
			Night: names[night], Cell: "db", Target: "db", Verdict: verdict, Observed: &observed,
			Available: nights.Mean{Value: available, Runs: 1}, P99: nights.Mean{Value: p99, Runs: 1},
		}
	}
	repeated := run(2, harness.Invalid, 0, 900)
	repeated.Repeat = true
	history := []nights.Run{run(0, harness.Valid, 1, 10), run(2, harness.Valid, 0.8, 20), run(2, harness.Invalid, 0.6, 40), repeated}

	all := trendsOf("nights", names, history)
	if len(all) != 1 || all[0].Outcome.Class != violationClass {
		t.Fatalf("got %+v, want one test with a violation", all)
	}
	for i, want := range []string{"50%", "70%", "30 ms"} {
		c := all[0].Charts[i]
		if c.Last != want || len(c.Bars) != 2 || c.Bars[1].Slot-c.Bars[0].Slot != 2 {
			t.Errorf("chart %d is %+v, want two bars around a gap, and the value %s", i, c, want)
		}
	}
}

func TestANightKeepsTheVerdictOfTheNightlyRun(t *testing.T) {
	const first, name, last = "2026-03-01 02:00:00.000", "2026-03-02 02:00:00.000", "2026-03-03 02:00:00.000"
	const known = `"verdict": "invalid", "failure": {"anomaly": "stale read"}`
	const weak = `"verdict": "unknown", "cause": "low-power", "virtual": true`
	for _, c := range []struct{ run, stored, want string }{
		{`"verdict": "valid"`, "", "valid"},
		{`"verdict": "error", "refused": true`, "", "valid"},
		{`"verdict": "error"`, "", "error"},
		{`"verdict": "unknown"`, "", "unknown"},
		{`"verdict": "invalid"`, "", "violation"},
		{known, "", "known"},
		{weak + `, "runs": 2`, "", "valid"},
		{weak + `, "runs": 20`, "", "unknown"},
		{`"verdict": "valid"`, `{"exit": 4, "finished": true}`, "error"}, // as for a missing shard
		{`"verdict": "valid"`, `{"exit": 0}`, "unknown"},
	} {
		s := newSite(t)
		s.write("nights/"+nightdir.NightFile, `{"name": "`+last+`", "finished": true, "exit": 5}`)
		const line = `{"night": %q, "cell": "db", "target": "db", "seed": %d, %s}` + "\n"
		s.write("nights/"+nightdir.HistoryFile,
			fmt.Sprintf(line, first, 1, known)+fmt.Sprintf(line, name, 2, `"verdict": "valid", "runs": 9`)+fmt.Sprintf(line, name, 3, c.run))
		if c.stored != "" {
			s.write("nights/"+nightdir.VerdictsFile, `{"`+name+`": `+c.stored+`}`)
		}

		var got []string
		for _, found := range regexp.MustCompile(`class="verdict (\w+)"`).FindAllStringSubmatch(s.get("/"), -1) {
			got = append(got, found[1])
		}
		if want := []string{"slow", c.want, "violation"}; !slices.Equal(got, want) {
			t.Errorf("with %s %s, the nights are %s, want %s", c.run, c.stored, got, want)
		}
	}
}
