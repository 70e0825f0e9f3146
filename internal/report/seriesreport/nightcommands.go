package seriesreport

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

// addCommands gives a failure the commands that repeat, shrink and bisect it. dir is the nightly directory.
func addCommands(f *nights.Failure, dir, publishedOn string) {
	folder := store.Folder{Dir: filepath.Join(dir, f.Folder)}
	info, err := harness.ReadInfo(folder.Dir)
	if err != nil { // CI may keep only history.jsonl between nightly runs
		f.Bisect = bisectServer(f, nil)
		return
	}

	repro := runreport.ReplayCommand("repro", folder.Dir, info)
	rerun := runreport.PlanCommand(folder.Dir, info)
	if publishedOn != "" {
		repro = runreport.ReplayCommand("repro", publishedOn+":"+f.Folder, info)
		rerun = repro.With("runs", 1)
	}
	if res, err := harness.ReadResults(folder.Dir); err == nil && len(res.Findings) > 0 && res.Findings[0].Name != f.Anomaly && f.Anomaly != "" {
		repro = repro.With("violation", f.Anomaly) // the run's own headline is another failure
	}
	f.Repro = repro.String()
	f.Shrink = repro.As("shrink").String()
	if info.Command != "" {
		f.Bisect = bisectServer(f, &repro)
	} else {
		f.Bisect = bisectProgram(f, repro)
	}
	if runreport.NeedsRunDirectory(f.Command) {
		f.Command = rerun.String()
	}
}

// bisectRuns returns how many runs a commit must pass. With five times the runs that the failure takes on average, fewer than one bad
// commit in a hundred passes.
func bisectRuns(f *nights.Failure) int { return max(12, 5*f.Of/max(f.Runs, 1)) }

// bisectProgram returns the command that finds the first bad commit of a target that is compiled into this program, or "".
func bisectProgram(f *nights.Failure, repro cmdline.Command) string {
	bad, known := strings.CutPrefix(f.Version, "commit ")
	good, alsoKnown := strings.CutPrefix(f.LastGood, "commit ")
	if !known || !alsoKnown {
		return ""
	}
	return fmt.Sprintf("git bisect start %s %s && ", layout.Quoted(bad), layout.Quoted(good)) + BisectCommand(repro.With("runs", bisectRuns(f)).Arguments())
}

// bisectServer returns the command that finds the first bad commit of the user's server, or "". It refers to the recorded run only if
// it must, because a fresh clone does not have the nightly directory. repro is nil if the run is gone.
func bisectServer(f *nights.Failure, repro *cmdline.Command) string {
	good := layout.ShortHash(f.GoodCommit)
	bad := layout.ShortHash(f.BadCommit)
	if good == "" || bad == "" || !f.BadCommit.Built || f.BadCommit.Modified {
		return ""
	}

	// An older commit may have another crash, which must not count.
	violation := string(f.Identity)
	if repro != nil && violation != f.Anomaly {
		repro = new(repro.Without("violation").With("violation", violation))
	}

	var test string
	command, isReadable := cmdline.Parse(f.Command)
	switch {
	case isReadable && command.Subcommand == "run" && !runreport.NeedsRunDirectory(f.Command):
		test = command.With("bisect", violation).With("runs", bisectRuns(f)).Typed()
	case repro != nil:
		test = repro.With("runs", bisectRuns(f)).Enable("bisect").Typed()
	default:
		return ""
	}

	if dir := f.BadCommit.Dir; dir != "" { // git bisect runs in the root of the repository
		test = fmt.Sprintf(`sh -c 'cd "$0" || exit %d; exec "$@"' %s %s`, exitcode.SkipCommit, shell.Path(dir), test)
	}
	return fmt.Sprintf("git bisect start %s %s && git bisect run %s", bad, good, test)
}

// commitRangeText says in which commits of the user's repository a failure began, or is "".
func commitRangeText(f nights.Failure) string {
	good := layout.CommitText(f.GoodCommit)
	bad := layout.CommitText(f.BadCommit)
	switch {
	case bad == "":
		return ""
	case good == "":
		return "First seen in commit " + bad
	case !f.BadCommit.Built:
		return "It broke between commits " + good + " and " + bad + `, if the server was built from them. A bisect command needs "build" in the plan`
	}
	return "It broke between commits " + good + " and " + bad
}

// GatherNight completes a night from its folder: failures get their commands, and runs that are gone lose their links.
func GatherNight(n nights.Night, dir string) nights.Night {
	for _, failures := range [][]nights.Failure{n.New, n.Known} {
		for i := range failures {
			addCommands(&failures[i], dir, n.PublishedOn)
		}
	}
	for _, outcomes := range n.Outcomes {
		for i := range outcomes {
			outcomes[i].Folders = slices.DeleteFunc(outcomes[i].Folders, func(run string) bool {
				_, err := os.Stat(filepath.Join(dir, run, store.ReportFile))
				return err != nil
			})
		}
	}
	return n
}

// BisectCommand returns the command that builds this program from each commit, and asks its repro, with some arguments.
func BisectCommand(arguments string) string {
	script := fmt.Sprintf("go build -o capsize.bisect %s || exit %d; ./capsize.bisect repro", cmdline.MainPackage(), exitcode.SkipCommit)
	return "git bisect run " + shell.Script(script, arguments, "--bisect")
}
