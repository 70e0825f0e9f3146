package records

import (
	"os"
	"strings"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/series/trust"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// ShortName returns the ID at the end of the name of a run's directory if a command finds the run by it, and otherwise ref.
func ShortName(ref string) string {
	_, id, hasID := strings.CutLast(store.Folder{Dir: ref}.ID(), "-")
	_, looksElsewhere := os.LookupEnv("CAPSIZE_OUT")
	if _, err := os.Lstat(id); err == nil || !hasID || looksElsewhere {
		return ref
	}

	found, err := resolveRun(store.DefaultOut, id)
	if err != nil || !isSameFile(found.Dir, ref) {
		return ref
	}
	return id
}

func isSameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// IsTrusted reports whether the plan that ref names runs without --allow-command. ref is a plan, the directory of a run, or a run that
// this library has unpacked.
func (l *Library) IsTrusted(ref string) bool {
	for dir, name := range l.unpacked {
		if name == ref {
			ref = dir
		}
	}
	if IsDirectory(ref) {
		ref = store.Folder{Dir: ref}.Path(store.ReproFile)
	}
	p, err := plans.Read(ref)
	return err == nil && trust.Covers(p)
}

// Replay returns the shortest command that executes a plan, which ref names as for [Library.IsTrusted].
func (l *Library) Replay(subcommand, ref string, p plans.Plan) cmdline.Command {
	return cmdline.New(subcommand, ShortName(ref)).Allowing(p.NeedsTrust() && !l.IsTrusted(ref))
}
