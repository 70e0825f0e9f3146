//go:build unix

package cli_test

import (
	"html"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// terminal is a user's shell in an empty directory.
type terminal struct {
	t   *testing.T
	dir string
	env []string
}

// awkward is a name with everything that a shell or a report might change. The shell has it as $AWKWARD.
const awkward = "my  \"runs\"\tit's\n$HOME <&> \\"

// staleReads is a short run in virtual time that finds a violation.
const staleReads = "raft/local-reads --runtime simulation --nodes 3 --rate 400 --time-limit 2s --interval 1s --fault-duration 500ms"

func newTerminal(t *testing.T, env ...string) terminal {
	t.Helper()
	if _, err := exec.LookPath("bash"); err != nil {
		testtier.Prerequisite(t).Skip("needs bash")
	}
	t.Parallel()
	return terminal{t: t, dir: t.TempDir(), env: slices.Concat(os.Environ(), env, []string{"AWKWARD=" + awkward})}
}

// run runs a command, and returns what it printed. Its exit code must be one of those given.
func (s terminal) run(command string, exits ...int) string {
	s.t.Helper()
	cmd := exec.Command("bash", "-c", command)
	cmd.Dir, cmd.Env = s.dir, s.env
	out, err := cmd.CombinedOutput()
	if !slices.Contains(exits, cmd.ProcessState.ExitCode()) {
		s.t.Fatalf("%s\n%v, want one of %v:\n%s", command, err, exits, out)
	}
	return string(out)
}

var (
	// commandInText matches a command at the start of a line or beside a label, with the lines that continue it.
	commandInText = regexp.MustCompile(`(?m)(?:^|  )(capsize (?:run|check|explain|repro|shrink|export|ls)\b(?:.* \\\n)*.*)`)
	// commandInMarkup matches a command in an HTML element or an XML attribute.
	commandInMarkup = regexp.MustCompile(`(?:<code>|value=")(capsize [^<"]*)`)
	continuation    = regexp.MustCompile(` \\\n *`)
)

// paste runs each distinct command in the texts, and returns what they printed. There must be a command for each verb.
func (s terminal) paste(texts []string, verbs ...string) (printed []string) {
	s.t.Helper()
	var commands []string
	for _, text := range texts {
		for _, match := range commandInText.FindAllStringSubmatch(text, -1) {
			commands = append(commands, match[1])
		}
		for _, match := range commandInMarkup.FindAllStringSubmatch(text, -1) {
			commands = append(commands, html.UnescapeString(match[1]))
		}
	}

	pasted := map[string]bool{}
	for _, command := range commands {
		verb := strings.Fields(command)[1]
		joined := continuation.ReplaceAllString(command, " ")
		if pasted[joined] || !slices.Contains(verbs, verb) {
			continue
		}
		pasted[joined] = true
		pasted[verb] = true
		printed = append(printed, s.run(command, cli.ExitValid, cli.ExitViolation, cli.ExitUnknown))
	}
	for _, verb := range verbs {
		if !pasted[verb] {
			s.t.Errorf("no capsize %s among %q", verb, commands)
		}
	}
	return printed
}

// reports returns the content of the files that match a pattern for the shell.
func (s terminal) reports(pattern string) []string {
	s.t.Helper()
	return []string{s.run("cat "+pattern, 0)}
}

func TestTheCommandsOfARunCanBePasted(t *testing.T) {
	testtier.System(t)
	s := newTerminal(t, "CAPSIZE_BUDGET=2s")
	printed := s.run(`capsize run `+staleReads+` --runs 6 --fail-fast --seed 1 --env "X=$AWKWARD" --out "$AWKWARD"`, cli.ExitViolation)
	texts := append(s.reports(`"$AWKWARD"/latest/{report.md,report.html,junit.xml}`), printed,
		s.run(`capsize show --full --out "$AWKWARD"`, cli.ExitViolation))

	s.paste(texts, "run", "check", "explain")
	var again harness.RunInfo
	err := store.Folder{Dir: filepath.Join(s.dir, store.DefaultOut, store.Latest)}.ReadJSON(store.RunFile, &again)
	if err != nil || !slices.Equal(again.Env, []string{"X=" + awkward}) {
		t.Errorf("the pasted run has the variables %q: %v", again.Env, err)
	}

	s.paste(texts, "repro", "shrink")
	s.paste([]string{s.run(`capsize repro latest-failed --allow-command --out "$AWKWARD"`, cli.ExitViolation)}, "explain")
	s.paste([]string{s.run(`capsize export latest-failed --out "$AWKWARD" -o "$AWKWARD.zip"`, 0)}, "repro")
	s.paste([]string{s.run(`capsize show "$AWKWARD.zip" --full`, cli.ExitViolation)}, "check", "explain")
	s.paste([]string{s.run(`rm "$AWKWARD"/latest/results.json; capsize show --out "$AWKWARD"`, cli.ExitUsage)}, "check")
}

func TestTheCommandsOfAMergedNightlyRunCanBePasted(t *testing.T) {
	if testing.Short() {
		t.Skip("performs a nightly run")
	}
	s := newTerminal(t)
	const plan = `{target: lww, runtime: simulation, require: linearizable, nemesis: partition, nodes: 3, rate: 100, time_limit: 3s, seed: 1}`
	printed := s.run(`echo '`+plan+`' >plan.yaml; capsize nightly plan.yaml --runs 1 --out part`, cli.ExitViolation)
	printed += s.run(`capsize merge part --out "$AWKWARD"`, cli.ExitViolation)
	s.run(`rm -r part`, 0)

	texts := append(s.reports(`"$AWKWARD"/{nightly.md,nightly.html,junit.xml,runs/*/report.md}`), printed)
	s.paste(texts, "run", "repro", "check", "explain")
}

func TestAVariableByNameIsInNoOutput(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates several runs")
	}
	const secret = "hunter2Zq9"
	s := newTerminal(t, "PW="+secret)
	printed := s.run(`capsize run `+staleReads+` --runs 6 --fail-fast --seed 1 --env PW --verbose`, cli.ExitViolation)
	printed += s.run(`capsize show --full`, cli.ExitViolation)
	printed += s.run(`capsize repro latest-failed --allow-command`, cli.ExitViolation)
	printed += s.run(`capsize export latest-failed --allow-command --to gotest`, 0)
	const plan = `{target: lww, runtime: simulation, nemesis: none, time_limit: 1s, rate: 50, env: [PW], seed: 1}`
	printed += s.run(`echo '`+plan+`' >plan.yaml; capsize run plan.yaml --allow-command --require nothing`, cli.ExitValid, cli.ExitUnknown)
	if strings.Contains(printed, secret) || !strings.Contains(printed, "--env PW") {
		t.Errorf("want the name and not the value:\n%s", printed)
	}
	err := filepath.WalkDir(s.dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		if strings.Contains(string(content), secret) {
			t.Errorf("%s has the value", path)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}

	if said := s.run(`unset PW; capsize repro latest-failed --allow-command`, cli.ExitUsage); !strings.Contains(said, "export PW=") {
		t.Errorf("without the variable: %s", said)
	}
}
