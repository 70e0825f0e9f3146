package repro

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/debug/investigate"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// Files returns the nodes' files. A simulated run is replayed up to a moment, by default that of its violation. A real
// run has only its final files.
func (rp *Repeater) Files(ctx context.Context, ref, out string, at *time.Duration) (*diskcopy.Cluster, error) {
	if folder, err := rp.Records.FolderOf(out, ref); err == nil && at == nil {
		if info, err := harness.ReadInfo(folder.Dir); err == nil && info.Runtime != harness.VirtualRuntime {
			return keptFiles(folder)
		}
	}

	run, err := rp.SimulatedRun(ref, out, cmdline.New("files").Typed()+" --at")
	if err != nil {
		return nil, err
	}
	response, err := rp.Investigate(ctx, run, investigate.Request{Files: &investigate.FilesOptions{At: at}})
	return response.Files, err
}

func keptFiles(folder store.Folder) (*diskcopy.Cluster, error) {
	path, err := folder.KeptFiles()
	if err != nil {
		return nil, err
	}
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		refusal := advice.Refuse("the files of run %s are not on this machine", folder.ID())
		refusal.Why = "a run in namespaces or containers keeps them only after a violation, in the cache of its user"
		return nil, refusal
	} else if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	kept, err := diskcopy.Read[diskcopy.Cluster](file)
	return &kept, err
}
