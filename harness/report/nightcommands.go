package report

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/cmdline"
	"github.com/capsize-dev/capsize/internal/exitcode"
	"github.com/capsize-dev/capsize/internal/shell"
)

// addCommands gives a failure the commands that repeat, shrink and bisect it. dir is the nightly directory.
func addCommands(f *nights.Failure, dir, publishedOn string) {
	var info harness.RunInfo
	folder := store.Folder{Dir: filepath.Join(dir, f.Folder)}
	if folder.ReadJSON(store.RunFile, &info) != nil { // CI may keep only history.jsonl between nightly runs
		f.Bisect = bisectServer(f, nil)
		return
	}

	repro := replayCommand("repro", folder.Dir, info)
	rerun := planCommand(folder.Dir, info)
	if publishedOn != "" {
		repro = replayCommand("repro", publishedOn+":"+f.Folder, info)
		rerun = repro.With("runs", 1)
	}
	if res, err := harness.ReadResults(folder); err == nil && len(res.Findings) > 0 && res.Findings[0].Name != f.Anomaly && f.Anomaly != "" {
		repro = repro.With("violation", f.Anomaly) // the run's own headline is another failure
	}
	f.Repro = repro.String()
	f.Shrink = repro.As("shrink").String()
	if info.Command != "" {
		f.Bisect = bisectServer(f, &repro)
	} else {
		f.Bisect = bisectProgram(f, repro)
	}
	if needsRunDirectory(f.Command) {
		f.Command = rerun.String()
	}
}

// needsRunDirectory reports whether a recorded command has to be replaced with one that names the run.
func needsRunDirectory(command string) bool {
	return command == ReproCommand || len(command) > longestCommand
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
	return fmt.Sprintf("git bisect start %s %s && ", Quoted(bad), Quoted(good)) + BisectCommand(repro.With("runs", bisectRuns(f)).Arguments())
}

// bisectServer returns the command that finds the first bad commit of the user's server, or "". It refers to the recorded run only if
// it must, because a fresh clone does not have the nightly directory. repro is nil if the run is gone.
func bisectServer(f *nights.Failure, repro *cmdline.Command) string {
	good := shortHash(f.GoodCommit)
	bad := shortHash(f.BadCommit)
	if good == "" || bad == "" || !f.BadCommit.Built || f.BadCommit.Modified {
		return ""
	}

	// An older commit may have another crash, which must not count.
	violation := cmp.Or(string(f.Identity), f.Anomaly)
	if repro != nil && violation != f.Anomaly {
		repro = new(repro.Without("violation").With("violation", violation))
	}

	var test string
	command, isReadable := cmdline.Parse(f.Command)
	switch {
	case isReadable && command.Subcommand == "run" && !needsRunDirectory(f.Command):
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

var hashPrefix = regexp.MustCompile(`^[0-9a-f]{10}`)

// shortHash abbreviates a commit's hash. It returns "" for anything that is not a hash.
func shortHash(c harness.Checkout) string { return hashPrefix.FindString(c.Commit) }

// commitText describes a checkout, as in "1981d0f3aa (cache reads)". It is "" if no commit was recorded.
func commitText(c harness.Checkout) string {
	text := shortHash(c)
	if text == "" {
		return ""
	}
	if c.Subject != "" {
		text += " (" + clean(c.Subject, 100) + ")"
	}
	if c.Modified {
		text += " with uncommitted changes"
	}
	return text
}

// commitRangeText says in which commits of the user's repository a failure began, or is "".
func commitRangeText(f nights.Failure) string {
	good := commitText(f.GoodCommit)
	bad := commitText(f.BadCommit)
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
