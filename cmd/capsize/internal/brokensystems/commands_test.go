package brokensystems

import (
	"cmp"
	"encoding/xml"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

var casesSeed = flag.Uint64("cases.seed", 1, "the seed from which TestBrokenSystemsAreReported chooses its sample")

// maxRounds is how many seeds with the bug are tried until one shows it. A command must report the first that does.
const maxRounds = 16

// shortLimits are the time limits of the first rounds. They show most bugs, and cost much less than the recommended limits.
var shortLimits = []string{"3s", "6s"}

// The cases come from the catalogue, so a new planted bug is included by itself.
func TestBrokenSystemsAreReported(t *testing.T) {
	if testing.Short() {
		t.Skip("this test makes many simulated runs; run it without -short")
	}
	all := systems()
	if len(all) == 0 {
		t.Fatal("the catalogue has no planted bug")
	}

	// TestPlantedBugs finds each bug, so the sample is a system whose findings are unconfirmed.
	sample := slices.DeleteFunc(slices.Clone(all), func(s system) bool { return !s.unsimulated })
	chosen := rand.New(rand.NewPCG(*casesSeed, 0)).IntN(len(sample))
	for _, s := range testtier.Sweep(sample[chosen:chosen+1], all) {
		t.Run(s.Name(), func(t *testing.T) {
			t.Parallel()
			recommended := s.About().Recommended
			plan := fmt.Sprintf("target: %s\nworkload: %s\nnemesis: %q\n", s.Name(), recommended.Workload, recommended.Nemesis)
			testCommands(t, subject{plan, s.unsimulated})
		})
	}
}

// subject is a system that has a bug with some seeds.
type subject struct {
	plan        string // without a runtime, a seed and a time limit
	unsimulated bool   // its findings are unconfirmed
}

func testCommands(t *testing.T, s subject) {
	runs := strconv.Itoa(period)
	var broken harness.Guarantee
	t.Run("run", func(t *testing.T) {
		c := untilShown(t, s, func(c *call) { c.capsize("run", c.planFile, "--seed", strconv.Itoa(c.lastSeed)) })
		c.expect(`^✗ VIOLATION`, `^\? UNKNOWN .*inotify_init1`)
		c.expectJUnit(c.shown.Dir)

		// With other seeds, the same bug may break another part of the promise.
		finding := slices.Concat(c.shown.Findings, c.shown.Unconfirmed)[0]
		broken = cmp.Or(c.shown.BrokenPromise(finding), finding.Guarantee)
	})
	t.Run("runs", func(t *testing.T) {
		testtier.Slow(t)
		c := untilShown(t, s, func(c *call) { c.capsize("run", c.planFile, "--runs", runs) })
		c.expect(`^✗ VIOLATION \d of 3 runs`, `^\? UNKNOWN \d of 3 runs.* an unconfirmed finding in \d runs? \(--seed \d+\)`)
		c.expectJUnit(c.shown.Dir)
	})
	t.Run("nightly and merge", func(t *testing.T) {
		testtier.Slow(t)
		const violation, unconfirmed = `^First seen in [^:]*: [a-z -]+(, and \d+ other new failures?)?\. `, `^First seen in [^:]*: no verdict after an unconfirmed finding`
		c := untilShown(t, s, func(c *call) { c.capsize("nightly", c.planFile, "--runs", runs) })
		c.expect(violation, unconfirmed)
		c.expectJUnit(c.out)

		night := c.out
		c.out = t.TempDir()
		c.capsize("merge", night)
		c.expect(violation, unconfirmed)
		c.expectJUnit(c.out)
	})
	const noVerdict = `(no setting has a result|No setting is known to meet).*(unconfirmed finding|inotify_init1)`
	t.Run("compare", func(t *testing.T) {
		c := untilShown(t, s, func(c *call) { c.capsize("compare", c.planFile, "--runs", runs, "--page", "") })
		if !s.unsimulated {
			c.want = exitcode.Valid // a comparison fails only for what the user requires
		}
		c.expect(`Broke its promise|Crashed or did not recover|no setting stayed consistent`, noVerdict)
	})
	t.Run("compare with a requirement", func(t *testing.T) {
		c := untilShown(t, s, func(c *call) {
			c.capsize("compare", c.planFile, "--runs", runs, "--require", string(broken), "--page", "")
		})
		c.expect(`No setting met the requirements`, noVerdict)
		c.expectJUnit(c.shown.Dir)
	})
	t.Run("go test", func(t *testing.T) {
		c := untilShown(t, s, func(c *call) { c.execute("-test.run=^TestOfAUser$") })
		c.want = 1 // as for any failed test
		c.expect(`✗ VIOLATION`, `an unconfirmed finding in .* UNKNOWN`)
		c.expectJUnit(c.shown.Dir)
	})
}

// call is one command that searches [period] seeds, of which the last has the bug.
type call struct {
	t              *testing.T
	subject        subject
	lastSeed       int
	plan, planFile string
	out            string

	want, exit     int
	stdout, stderr string
	shown          harness.Results // of a run that showed the bug
}

// untilShown calls a command with further seeds until one of its stored runs shows the bug, whatever the command says about it.
func untilShown(t *testing.T, s subject, command func(*call)) *call {
	t.Helper()
	var c *call
	for round := range maxRounds {
		c = newCall(t, s, round)
		command(c)
		if c.findShown() {
			return c
		}
	}
	t.Fatalf("no stored run shows the bug; the last exit code is %d:\n%s%s", c.exit, c.stdout, c.stderr)
	return nil
}

func newCall(t *testing.T, s subject, round int) *call {
	lastSeed := (round + 1) * period
	c := &call{t: t, subject: s, lastSeed: lastSeed, planFile: filepath.Join(t.TempDir(), "plan.yaml"), out: t.TempDir()}
	c.want = exitcode.Violation
	if s.unsimulated {
		c.want = exitcode.Unknown
	}

	c.plan = s.plan + fmt.Sprintf("runtime: simulation\nseed: %d\nfail_fast: true\n", lastSeed-period+1)
	if round < len(shortLimits) {
		c.plan += "time_limit: " + shortLimits[round] + "\n"
	}
	if err := os.WriteFile(c.planFile, []byte(c.plan), 0o600); err != nil {
		t.Fatal(err)
	}
	return c
}

func (c *call) capsize(args ...string) { c.execute(append(args, "--out", c.out)...) }

func (c *call) execute(args ...string) {
	var stdout, stderr strings.Builder
	cmd := exec.CommandContext(c.t.Context(), os.Args[0], args...)
	cmd.Env = append(os.Environ(), planVariable+"="+c.plan, outVariable+"="+c.out, "CAPSIZE_ALLOW_COMMAND=true")
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	if err := cmd.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		c.t.Fatal(err)
	}
	c.exit = cmd.ProcessState.ExitCode()
	c.stdout = stdout.String()
	c.stderr = stderr.String()
}

func (c *call) findShown() bool {
	for _, parent := range []string{c.out, filepath.Join(c.out, "runs")} {
		entries, _ := os.ReadDir(parent) // only nightly has the second one
		for _, entry := range entries {
			res, err := harness.ReadResults(filepath.Join(parent, entry.Name()))
			if err == nil && (res.Verdict == harness.Invalid || len(res.Unconfirmed) > 0) {
				c.shown = res
				return true
			}
		}
	}
	return false
}

// expect checks the exit code, and that the output matches the pattern for a violation or for an unconfirmed finding.
func (c *call) expect(violation, unconfirmed string) {
	c.t.Helper()
	pattern := violation
	if c.subject.unsimulated {
		pattern = unconfirmed
	}
	unwrapped := strings.Join(strings.Fields(c.stdout), " ")
	if c.exit != c.want || !regexp.MustCompile(pattern).MatchString(unwrapped) {
		c.t.Errorf("got exit code %d, want %d and %#q:\n%s%s", c.exit, c.want, pattern, c.stdout, c.stderr)
	}
}

// expectJUnit checks that a violation is a failure in the junit.xml of a directory, and that an unconfirmed finding is an error.
func (c *call) expectJUnit(dir string) {
	c.t.Helper()
	var suite struct {
		Failures int `xml:"failures,attr"`
		Errors   int `xml:"errors,attr"`
	}
	text, err := os.ReadFile(filepath.Join(dir, "junit.xml"))
	if err == nil {
		err = xml.Unmarshal(text, &suite)
	}
	reported := suite.Failures
	if c.subject.unsimulated {
		reported = suite.Errors
	}
	if err != nil || reported == 0 {
		c.t.Errorf("junit.xml does not report the bug (%v):\n%s", err, text)
	}
}
