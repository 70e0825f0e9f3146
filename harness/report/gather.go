package report

import (
	"path/filepath"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/store"
)

// maxLog is how many bytes at the end of a node's log are considered.
const maxLog = 4 << 20

// AllowCommand follows a command that runs the plan of a server program.
const AllowCommand = " --allow-command"

// ReproCommand runs the plan in the folder of a run. The reports add the path of the folder, which may have moved.
const ReproCommand = "capsize run " + store.ReproFile

// Gather returns the input for the reports: the results, the history and the logs of the nodes. It reads the history
// from the folder of the run unless res.Recorded holds it.
func Gather(res harness.Results) (Input, error) {
	in := Input{Results: res, Folder: res.Dir, Logs: map[string][]byte{}}
	if res.Repro == ReproCommand && res.Dir != "" {
		in.Results.Repro = "capsize run " + filepath.Join(res.Dir, store.ReproFile)
	}
	recorded := res.Recorded
	folder := store.Folder{Dir: res.Dir}
	if recorded == nil && res.Dir != "" {
		rec, err := harness.Open(folder)
		if err != nil {
			return in, err
		}
		recorded = &rec
	}
	if recorded == nil {
		return in, nil
	}
	in.Info, in.History = recorded.Info, recorded.History
	if res.Dir == "" {
		return in, nil
	}
	if res.Repro == ReproCommand && in.Info.Command != "" {
		in.Results.Repro += AllowCommand
	}
	for _, node := range in.Info.Nodes {
		if log, err := folder.NodeLogs(node, maxLog); err == nil && len(log) > 0 { // a report can do without it
			in.Logs[node] = log
		}
	}
	return in, nil
}
