package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/workloads"
)

// from makes TestMistakes search somewhere else.
var from = flag.Uint64("from", 1, "the first seed of TestMistakes")

// mistake is one that implementations of Raft have made.
type mistake struct {
	name, what string
	edits      []edit
}

// edit changes every place of a file that matches a regular expression.
type edit struct{ file, place, with string }

// library is where the compiler finds the copy of hashicorp/raft. There is no such folder: see overlay.
const library = "mistaken/raft/"

// mistakes are planted in the library, except for three that its user makes. They ask Mistake last, so that it knows
// which runs get to a place where the mistake makes a difference.
var mistakes = []mistake{
	{"vote-blind", "a node grants votes without comparing logs", []edit{{
		library + "raft.go", `if (last.+ > req\.LastLog.+) \{`, `if $1 && !Mistake("vote-blind") {`,
	}}},
	{"forget-term", "a node forgets its current term when it restarts", []edit{{
		library + "api.go", `r\.setCurrentTerm\(`, `if currentTerm > 1 && Mistake("forget-term") { currentTerm = 1 }; $0`,
	}}},
	{"keep-leading", "a leader adopts a higher term without stepping down", []edit{{
		library + "raft.go", `(r\.setState\(Follower\))(\s+r\.setCurrentTerm\(a\.)`,
		`if r.getState() != Leader || !Mistake("keep-leading") { $1 }$2`,
	}}},
	{"no-prev-check", "a follower accepts entries although the previous entry's term does not match", []edit{{
		library + "raft.go", `a\.PrevLogTerm != prevLogTerm`, `$0 && !Mistake("no-prev-check")`,
	}}},
	{"late-append", "a delayed message makes a follower truncate newer log entries", []edit{{
		library + "raft.go", `entry\.Term != storeEntry\.Term`,
		`$0 || a.Entries[len(a.Entries)-1].Index < lastLogIdx && Mistake("late-append")`,
	}}},
	{"figure-8", "a leader commits entries from an earlier term by counting replicas", []edit{{
		library + "commitment.go", `\w+ >= c\.startIndex`, `($0 || Mistake("figure-8"))`,
	}}},
	{"snapshot-replay", "after a restart, a node applies the last entry of its snapshot a second time", []edit{{
		library + "api.go", `r\.setLastApplied\(snapshot\.Index\)`,
		`$0; if Mistake("snapshot-replay") { r.setLastApplied(snapshot.Index - 1) }`,
	}}},
	{"ack-before-sync", "a node acknowledges log entries before it has fsynced them", []edit{{
		"targets/raft/store.go", `err = s\.file\.Sync\(\)`,
		`if records[0].Entry != nil && hraft.Mistake("ack-before-sync") { go s.file.Sync() } else { $0 }`,
	}}},
	{"early-reads", "a new leader serves reads before its first commit", []edit{{
		"targets/raft/node.go", `if r := n\.replicate\(ctx, request\{Op: opTxn\}\)`,
		`var last hraft.Log
		if n.disk.GetLog(n.raft.CommitIndex(), &last) == nil && last.Term < n.raft.CurrentTerm() &&
			hraft.Mistake("early-reads") && n.raft.VerifyLeader().Error() == nil {
			return nil
		}
		$0`,
	}}},
	{"long-lease", "a deposed leader relies on a read lease of 1.3 s", []edit{{
		"targets/raft/node.go", `case req\.isRead\(\) && n\.bugs\.longLease`,
		`case req.isRead() && time.Since(time.Unix(0, n.confirmed.Load())) < 1300*time.Millisecond && n.leader() != n.Node &&
			hraft.Mistake("long-lease"):
			return n.state.read(req)
		$0`,
	}}},
}

// mistakeVariable switches a mistake on. Its value always has the same length, because another length gives another
// history.
const mistakeVariable = "RAFT_MISTAKE"

// asked is added to the library.
const asked = `package raft

import (
	"os"
	"strings"
)

var Reached = func(place string) {}

func Mistake(name string) bool {
	Reached(name)
	return strings.TrimSpace(os.Getenv("` + mistakeVariable + `")) == name
}
`

// overlay is what the compiler reads instead of the files of this module, and besides them.
type overlay struct {
	root, temp string
	Replace    map[string]string
}

// write changes a file for the compiler alone.
func (o overlay) write(t *testing.T, file, text string) {
	t.Helper()
	path := filepath.Join(o.temp, strconv.Itoa(len(o.Replace))+filepath.Base(file))
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	o.Replace[filepath.Join(o.root, file)] = path
}

// read returns a file as the compiler sees it.
func (o overlay) read(t *testing.T, file string) string {
	t.Helper()
	path := filepath.Join(o.root, file)
	if other, replaced := o.Replace[path]; replaced {
		path = other
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// plant returns an overlay with all mistakes, each switched off.
func plant(t *testing.T) overlay {
	t.Helper()
	const path = "github.com/hashicorp/raft"
	source, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", path).Output()
	if err != nil {
		t.Fatalf("where is the source of %s? go list: %v", path, err)
	}
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	o := overlay{root: root, temp: t.TempDir(), Replace: map[string]string{}}
	files, err := filepath.Glob(filepath.Join(strings.TrimSpace(string(source)), "*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		name := filepath.Base(file)
		if name == "go.mod" || strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			o.Replace[filepath.Join(root, library, name)] = file
		}
	}
	o.write(t, library+"mistake.go", asked)
	o.write(t, "go.mod", o.read(t, "go.mod")+"\nreplace "+path+" => ./"+library+"\n")
	edits := []edit{
		{"targets/raft/serve.go", `func openNode\(.+`, "$0\nif m.replica != nil { hraft.Reached = m.replica.Reached }"},
	}
	for _, m := range mistakes {
		edits = append(edits, m.edits...)
	}
	for _, e := range edits {
		text, place := o.read(t, e.file), regexp.MustCompile(e.place)
		if !place.MatchString(text) {
			t.Errorf("%s has no place like %q any more: find out where it went, and correct the list of mistakes",
				e.file, e.place)
		}
		o.write(t, e.file, place.ReplaceAllString(text, e.with))
	}
	return o
}

// build compiles capsize with the mistakes.
func (o overlay) build(t *testing.T) (program string) {
	t.Helper()
	text, err := json.Marshal(o)
	if err != nil {
		t.Fatal(err)
	}
	list := filepath.Join(o.temp, "overlay.json")
	if err := os.WriteFile(list, text, 0o600); err != nil {
		t.Fatal(err)
	}
	program = filepath.Join(o.temp, "capsize.exe")
	said, err := exec.Command("go", "build", "-overlay", list, "-trimpath", "-buildvcs=false", "-o", program, ".").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
	return program
}

// mistakeSeeds is the length of a search in the nightly tier.
const mistakeSeeds = 200

// runWithMistake makes the run that `capsize run raft --runtime simulation --runs N` has for a seed, with a mistake switched on. It returns
// the results and the CPU time.
func runWithMistake(t *testing.T, program, mistake string, seed uint64) (harness.Results, time.Duration) {
	t.Helper()
	parts := plans.Parts{Targets: targets.All(), Workloads: workloads.All(), Faults: nemesis.All()}
	given := plans.Plan{
		Target: "raft", Runtime: harness.VirtualRuntime, Seed: &seed, FailFast: true,
		Env: []string{fmt.Sprintf("%s=%-20s", mistakeVariable, mistake)},
	}
	_, complete, _, err := parts.Resolve(given)
	if err != nil {
		t.Fatal(err)
	}
	// A file cannot leave the rate open, so it gets the values that the seed chooses.
	_, chosen, _, err := parts.Resolve(parts.Seeds(given, complete)(seed))
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	defer func() { _ = os.RemoveAll(dir) }() // a search has hundreds of runs
	plan := filepath.Join(dir, "plan.yaml")
	if err := os.WriteFile(plan, chosen.Text(), 0o600); err != nil {
		t.Fatal(err)
	}

	cmd := exec.CommandContext(t.Context(), program, "run", plan, "--allow-command", "--json", "--out", filepath.Join(dir, "runs"))
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	if err != nil && !errors.As(err, new(*exec.ExitError)) {
		t.Fatal(err)
	}
	var res harness.Results
	if err := json.Unmarshal(stdout, &res); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, stderr.Bytes())
	}
	return res, cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

// control runs some seeds without a mistake. It returns the seeds that reached the place of each mistake, and the CPU seconds per run.
func control(t *testing.T, program string, runs int) (reached map[string][]uint64, cpuPerRun float64) {
	t.Helper()
	reached = map[string][]uint64{}
	var total time.Duration
	for seed := *from; seed < *from+uint64(runs); seed++ {
		res, cpu := runWithMistake(t, program, "none", seed)
		if res.Verdict == harness.Invalid {
			t.Errorf("seed %d finds a violation without any mistake: %s", seed, res.Reason)
		}
		total += cpu
		for _, place := range res.Reached {
			reached[place] = append(reached[place], seed)
		}
	}
	return reached, total.Seconds() / float64(runs)
}

// search runs a list of seeds with a mistake, and returns the first violation.
func search(t *testing.T, program, mistake string, seeds []uint64) (res harness.Results, found bool) {
	t.Helper()
	for _, seed := range seeds {
		if res, _ = runWithMistake(t, program, mistake, seed); res.Verdict == harness.Invalid {
			return res, true
		}
	}
	return res, false
}

// TestMistakes checks that the mistakes fit the library. In the nightly tier, or with -seeds, it also measures how soon capsize finds
// each of them, and prints the table of docs/evidence/performance.md.
func TestMistakes(t *testing.T) {
	o := plant(t)
	runs := cmp.Or(*seeds, testtier.Sweep(0, mistakeSeeds))
	if runs == 0 || t.Failed() {
		return
	}
	wanted, err := regexp.Compile(*only)
	if err != nil {
		t.Fatalf("-bugs: %v", err)
	}
	program := o.build(t)
	reached, cpuPerRun := control(t, program, runs)
	t.Logf("%d runs without a mistake took %.2f CPU s each, including their reports", runs, cpuPerRun)

	var out bytes.Buffer
	w := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "mistake\treached\truns\tCPU s\tfound as")
	tried, found := 0, 0
	for _, m := range mistakes {
		if !wanted.MatchString(m.what) {
			continue
		}
		tried++
		// A run that does not get to the place is the same with the mistake as without it.
		run, as := runs, "not found"
		if res, ok := search(t, program, m.name, reached[m.name]); ok {
			found++
			run, as = int(res.Seed-*from)+1, res.Findings[0].Name
			t.Logf("%s: %s (--seed %d)", m.what, res.Reason, res.Seed)
		}
		fmt.Fprintf(w, "%s\t%.0f%%\t%d\t%.1f\t%s\n", m.what, 100*float64(len(reached[m.name]))/float64(runs), run, float64(run)*cpuPerRun, as)
	}
	if err := w.Flush(); err != nil {
		t.Fatal(err)
	}
	fmt.Println(out.String())
	if float64(found) < needed*float64(tried) {
		t.Errorf("%d of %d mistakes were found", found, tried)
	}
}
