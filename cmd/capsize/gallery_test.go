package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// The gallery is results/gallery. For each target and setting it has a small plan, a recorded run, and how many runs
// had the same result.
const gallery = "../../results/gallery"

var (
	gallerySeeds = flag.Int("gallery", 0, "regenerate results/gallery, running each plan with this many seeds")
	galleryOnly  = flag.String("gallery-only", "", "with -gallery, run only the plans that match this regular expression")
	galleryRuns  = flag.String("gallery-runs", "", "with -gallery, keep all runs and their logs in this directory, and reuse the runs already there")
)

// largestHistory is the size limit for the compressed history of an exhibit, in bytes.
const largestHistory = 100_000

const compressedHistory = store.HistoryFile + ".zst"

// exhibit is one folder of the gallery.
type exhibit struct {
	name string
	// shows is the kind of anomaly that the plan demonstrates; "" means that there must be none.
	shows string
	// rare means that the runs are simulated and ten times as many, since few show it.
	rare bool
}

// exhibits are the folders in the order of the table.
func exhibits() []exhibit {
	return []exhibit{
		{name: "raft"},
		{name: "raft-as-published", shows: "two leaders", rare: true},
		{name: "etcd"},
		{name: "etcd-serializable", shows: "stale read"},
		{name: "etcd-driver"},
		{name: "redis", shows: "lost"},
		{name: "redis-wait", shows: "read"},
		{name: "redis-min-replicas", shows: "lost"},
		{name: "redis-driver", shows: "duplicate"},
		{name: "redis-cluster", shows: "lost"},
		{name: "valkey", shows: "lost"},
		{name: "valkey-cluster", shows: "lost"},
		{name: "nats-kv", shows: "stale read"},
		{name: "nats-kv-direct-get", shows: "stale read"},
		{name: "nats-kv-sync-always"},
		{name: "nats-kv-ttl", shows: "lost"},
		{name: "nats-kv-history"},
		{name: "nats-stream"},
		{name: "nats-stream-sync-always"},
		{name: "zookeeper", shows: "stale read"},
		{name: "zookeeper-sync-read"},
		{name: "postgres"},
		{name: "postgres-repeatable-read", shows: "write skew"},
		{name: "postgres-read-committed", shows: "lost update"},
		{name: "postgres-async"},
		{name: "postgres-sync"},
		{name: "postgres-standby-reads", shows: "stale read"},
		{name: "postgres-patroni", shows: "lost"},
		{name: "postgres-patroni-sync"},
		{name: "postgres-driver", shows: "stale read"},
		{name: "mariadb", shows: "write skew"},
		{name: "rabbitmq"},
		{name: "rabbitmq-power", shows: "lost"},
	}
}

// TestGallery checks the recorded runs again; the verdicts must be the recorded ones. With -gallery it makes the
// gallery anew, which needs Docker and takes hours.
func TestGallery(t *testing.T) {
	testtier.Checkout(t, root)
	if *gallerySeeds > 0 {
		makeGallery(t)
		return
	}
	testtier.System(t)
	t.Parallel()
	for _, e := range exhibits() {
		t.Run(e.name, func(t *testing.T) {
			folder := filepath.Join(gallery, e.name)
			size, err := os.Stat(filepath.Join(folder, compressedHistory))
			if err != nil {
				t.Fatal(err)
			}
			if size.Size() > largestHistory {
				t.Errorf("the history has %d bytes, more than %d", size.Size(), largestHistory)
			}
			kept, err := harness.ReadResults(folder)
			if err != nil {
				t.Fatal(err)
			}
			page := filepath.Join(t.TempDir(), store.ReportFile)
			now := capsizetest.Run(t, "check", "--json", folder, "--report", page)
			if !strings.Contains(capsizetest.ReadFile(t, page), kept.Target) {
				t.Errorf("the regenerated report does not name the target %s", kept.Target)
			}
			if got, want := verdictOf(now), verdictOf(kept); got != want {
				t.Errorf("the verdict has changed\nnow:      %s\nrecorded: %s", got, want)
			}
			if shown := e.shown(now); shown != (e.shows != "") {
				t.Errorf("it is to show %q: %s", e.shows, strings.Join(capsizetest.Anomalies(now), ", "))
			}
		})
	}
}

// verdictOf returns the parts of the results that a new version of capsize must not change.
func verdictOf(res harness.Results) string {
	text := fmt.Sprintf("%s, exit code %d", res.Verdict, layout.OutcomeOf(res).Exit)
	for _, f := range nights.BySeverity(res).Findings {
		text += fmt.Sprintf("; %d × %s (breaks %s, promised: %t, required: %t, excluded: %t)",
			f.Count, f.Name, f.Guarantee, f.Promised, f.Required, f.Excluded != nil)
	}
	return text
}

// shown reports whether a run has an anomaly of the kind. If there must be none, it reports whether it has any.
func (e exhibit) shown(res harness.Results) bool {
	return slices.ContainsFunc(capsizetest.Anomalies(res), func(name string) bool { return strings.Contains(name, e.shows) })
}

// makeGallery runs every plan several times, and keeps one run of each. TestManual puts them into the manual.
func makeGallery(t *testing.T) {
	only := regexp.MustCompile(*galleryOnly)
	for _, e := range exhibits() {
		if only.MatchString(e.name) {
			e.make(t)
		}
	}
}

// tally counts the results of the runs of a plan, in tally.json.
type tally struct {
	Command string         `json:"command"` // with seeds 1 to Runs
	Runs    int            `json:"runs"`
	Shown   int            `json:"shown"`   // runs with the anomaly, or without any if there must be none
	Unknown int            `json:"unknown"` // runs with the verdict unknown
	Names   map[string]int `json:"anomalies,omitempty"`
	Version string         `json:"version"`
	Figures []string       `json:"figures,omitempty"` // of the first fault, as the manual has them
}

func (e exhibit) make(t *testing.T) {
	folder := filepath.Join(gallery, e.name)
	plan := filepath.Join(folder, "repro.yaml")
	sum := tally{Names: map[string]int{}, Command: "capsize run results/gallery/" + e.name + "/repro.yaml --seed N"}
	best := harness.Results{}
	var together comparereport.Compared
	runs := *gallerySeeds
	if e.rare {
		runs *= 10
	}
	for seed := 1; seed <= runs; seed++ {
		out := filepath.Join(cmp.Or(*galleryRuns, t.TempDir()), e.name, strconv.Itoa(seed))
		if _, err := os.Stat(out); err != nil {
			capsizetest.Run(t, "run", plan, "--json", "--seed", strconv.Itoa(seed), "--out", out)
		}
		res := capsizetest.Run(t, "check", "latest", "--json", "--save", "--out", out)
		res.Dir = filepath.Join(out, res.Run)
		in, err := runreport.Gather(res)
		if err != nil {
			t.Fatal(err)
		}
		in.Results.Faults = in.Results.Faults[:min(len(in.Results.Faults), 1)] // the table of costs is about the first fault
		together.Add(in)
		good := e.shown(res) == (e.shows != "") && res.Error == ""
		t.Logf("%s, seed %d: %s, %d anomalies; %s %s", e.name, seed, res.Verdict, len(res.Findings), res.Reason, res.Error)
		sum.Runs++
		for _, name := range capsizetest.Anomalies(res) {
			sum.Names[name]++
		}
		switch {
		case res.Vacuous || res.Error != "" || (len(res.Findings) == 0 && res.Verdict == harness.Unknown):
			sum.Unknown++
		case good:
			sum.Shown++
			if best.Dir == "" {
				best = res
			}
		}
	}
	if best.Dir == "" {
		t.Errorf("%s: no run came out as it was to", e.name)
		return
	}
	sum.Figures = figuresOf(&together)
	sum.Version = keepExhibit(t, best.Dir, folder)
	text, err := json.MarshalIndent(sum, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(folder, "tally.json"), append(text, '\n'), 0o644); err != nil {
		t.Fatal(err)
	}
}

// figuresOf returns the cells of a row of the table of costs.
func figuresOf(c *comparereport.Compared) []string {
	(&comparereport.Comparison{Targets: []*comparereport.Compared{c}}).Finish()
	share := func(of *float64) string {
		if of == nil {
			return "–"
		}
		return prose.Percent(*of)
	}
	recovery := fmt.Sprintf("more than %.1f s", c.UnrecoveredMS/1000)
	if c.RecoveryMS != nil {
		recovery = fmt.Sprintf("%.1f s", *c.RecoveryMS/1000)
	} else if c.UnrecoveredMS == 0 {
		recovery = "–"
	}
	return []string{share(c.Reads.NoAnswer), share(c.Writes.NoAnswer), recovery, fmt.Sprintf("%.0f ms", c.WriteP99), share(&c.Aborted)}
}

// keepExhibit copies the files of a run, without paths of this machine, and returns the versions of the system.
func keepExhibit(t *testing.T, from, to string) string {
	var info harness.RunInfo
	if err := (store.Folder{Dir: from}).ReadJSON(store.RunFile, &info); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{store.HistoryFile, store.FaultsFile, store.EventsFile, store.ResultsFile} {
		text, err := os.ReadFile(filepath.Join(from, name))
		if errors.Is(err, fs.ErrNotExist) && name == store.EventsFile {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		if name == store.HistoryFile {
			encoder, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBestCompression)) // it fails only for invalid options
			name, text = compressedHistory, encoder.EncodeAll(text, nil)
		}
		if err := os.WriteFile(filepath.Join(to, name), text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	info.Argv, info.Host = nil, map[string]string{"os": info.Host["os"], "arch": info.Host["arch"], "cpus": info.Host["cpus"]}
	delete(info.Versions, "program")
	info.Repro = strings.ReplaceAll(info.Repro, gallery, "results/gallery")
	text, err := json.MarshalIndent(info, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(to, store.RunFile), append(text, '\n'), 0o644); err != nil {
		t.Fatal(err)
	}
	if server := info.Versions["server"]; server != "" {
		return server
	}
	return "hashicorp/raft " + strings.TrimPrefix(info.Versions["github.com/hashicorp/raft"], "v")
}

// found returns the tables of what the gallery shows and what the faults cost, for the manual.
func found(t *testing.T) (text, costs string) {
	costs = "| target | reads slow or unavailable | writes slow or unavailable | recovery time | p99 write latency | aborted |\n| --- | --: | --: | --: | --: | --: |\n"
	text = "| plan | tested version | runs | anomalies, with their numbers of runs |\n| --- | --- | --: | --- |\n"
	for _, e := range exhibits() {
		var sum tally
		if err := json.Unmarshal([]byte(capsizetest.ReadFile(t, filepath.Join(gallery, e.name, "tally.json"))), &sum); err != nil {
			t.Fatal(err)
		}
		var info harness.RunInfo
		if err := (store.Folder{Dir: filepath.Join(gallery, e.name)}).ReadJSON(store.RunFile, &info); err != nil {
			t.Fatal(err)
		}
		var all []string
		for _, name := range slices.Sorted(maps.Keys(sum.Names)) {
			all = append(all, fmt.Sprintf("%s (%d)", name, sum.Names[name]))
		}
		if len(all) == 0 {
			all = append(all, "none")
		}
		anomalies := strings.Join(all, ", ")
		if sum.Unknown > 0 {
			anomalies += fmt.Sprintf("; %d inconclusive", sum.Unknown)
		}
		text += fmt.Sprintf("| [%s](../../results/gallery/%[1]s/repro.yaml) | %s | %d | %s |\n", e.name, sum.Version, sum.Runs, anomalies)
		if row := "| `" + info.Target + "` | "; sum.Figures != nil && !strings.Contains(costs, row) { // of a target's first plan
			costs += row + strings.Join(sum.Figures, " | ") + " |\n"
		}
	}
	return text, costs
}
