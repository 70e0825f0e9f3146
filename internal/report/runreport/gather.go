package runreport

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// ReproCommand runs the plan in the folder of a run. The reports add the path of the folder, which may have moved.
const ReproCommand = "capsize run " + store.ReproFile

// Gather returns the input for the reports: the results, the history and the logs of the nodes. It reads the history
// from the folder of the run unless res.Recorded holds it.
func Gather(res harness.Results) (figure.Input, error) {
	in := figure.Input{Results: res, Folder: res.Dir, Logs: map[string][]byte{}}
	recorded := res.Recorded
	folder := store.Folder{Dir: res.Dir}
	if recorded == nil && res.Dir != "" {
		rec, err := harness.Open(folder.Dir)
		if err != nil {
			return in, err
		}
		recorded = &rec
	}
	if recorded == nil {
		return in, nil
	}
	in.Info, in.History, in.Events = recorded.Info, recorded.History, recorded.Events
	if res.Dir == "" {
		return in, nil
	}
	in.Results.Repro = againCommand(res, in.Info)
	// A report can do without these.
	in.Why, _ = why.Read(folder)
	in.Wire, _ = wiretap.Read(folder, facts.ProofIndexes(res.Findings[:min(len(res.Findings), 1)]))
	arrivals := map[string][]nodelog.Arrival{}
	for _, node := range in.Info.Nodes {
		if log, err := folder.NodeTranscript(node, figure.MaxLog); err == nil && len(log.Text) > 0 { // a report can do without it
			in.Logs[node] = log.Text
			arrivals[node] = log.Arrivals
		}
	}
	in.LogArrivals = arrivals
	return in, nil
}

// againCommand returns the command that repeats a run which has a directory. That is the recorded command, unless it
// would not work as a report shows it.
func againCommand(res harness.Results, info harness.RunInfo) string {
	_, err := os.Stat(filepath.Join(res.Dir, store.ReproFile))
	hasPlan := err == nil
	if hasPlan && res.Require.String() != "" && res.Require.String() != info.Require.String() { // the run was checked again, with --require
		return PlanCommand(res.Dir, info).With("require", res.Require.String()).String()
	}
	if NeedsRunDirectory(res.Repro) || hasPlan && isEarlierSwarm(info) {
		return PlanCommand(res.Dir, info).String()
	}
	return res.Repro
}

// isEarlierSwarm reports whether the recorded command would now choose other faults or data from its seed.
func isEarlierSwarm(info harness.RunInfo) bool {
	return info.Nemesis == faultname.Swarm && info.SwarmVersion != faultname.SwarmVersion && !info.FromGoTest()
}

// PlanCommand returns the command that runs the plan in the directory of a run.
func PlanCommand(dir string, info harness.RunInfo) cmdline.Command {
	return ReplayCommand("run", filepath.Join(dir, store.ReproFile), info)
}

// NeedsRunDirectory reports whether a recorded command has to be replaced with one that names the run.
func NeedsRunDirectory(command string) bool {
	return command == ReproCommand || len(command) > layout.MaxCommandLength
}

// Write writes the reports of a run to its folder, as [WriteFiles] does.
func Write(results harness.Results) error {
	in, err := Gather(results)
	if err != nil {
		return err
	}
	return WriteFiles(results.Dir, in)
}

// WriteFiles writes report.html, report.md and junit.xml into dir. Each file is written completely or not at all. If
// one fails, even because its renderer panics, the others are still written and the error is returned.
func WriteFiles(dir string, in figure.Input) error {
	folder := store.Folder{Dir: dir}
	return errors.Join(
		writeFile(folder, store.ReportFile, in, HTML),
		writeFile(folder, "report.md", in, Markdown),
		writeFile(folder, "junit.xml", in, JUnit),
	)
}

func writeFile(folder store.Folder, name string, in figure.Input, render func(io.Writer, figure.Input) error) error {
	var content bytes.Buffer
	if err := renderSafely(&content, in, render); err != nil {
		return fmt.Errorf("render %s: %w", name, err)
	}
	return folder.WriteFile(name, content.Bytes())
}

// renderSafely turns a panic of a renderer into an error.
func renderSafely(w io.Writer, in figure.Input, render func(io.Writer, figure.Input) error) (err error) {
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("the renderer panicked: %v (this is a bug in capsize, please report it; the verdict is not affected)", reason)
		}
	}()
	return render(w, in)
}
