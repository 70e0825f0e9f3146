package report

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/exitcode"
	"github.com/capsize-dev/capsize/internal/runcount"
)

// JUnit writes the verdict as one test case in the JUnit XML that CI servers read. A violation or a missed requirement is a failure.
// An unknown verdict, a failed environment and an interrupted run are errors. What went wrong but was allowed is skipped.
func JUnit(w io.Writer, in Input) error {
	r, o := in.Results, OutcomeOf(in.Results)
	name := strings.Join(nonEmpty(r.Target, r.Workload, in.Info.Nemesis), "/")
	suite := junitSuite{
		Name: cmp.Or(name, r.Run), Time: fmt.Sprintf("%.3f", r.DurationMS/1000),
	}
	test := junitCase{
		Name: caseName(in), Class: strings.Join(nonEmpty("capsize", r.Target, r.Workload), "."),
		Time: suite.Time,
	}
	if !in.Info.Started.IsZero() {
		suite.Timestamp = in.Info.Started.UTC().Format("2006-01-02T15:04:05")
	}
	suite.Properties = junitProperties(in)
	problem := &junitProblem{Message: headline(in), Type: o.Class, Text: "\n" + fullText(in)}
	switch {
	case extrasOf(&in).IsAccepted:
		test.Skipped = problem
	case r.Verdict == harness.Invalid:
		problem.Type = violationType(r)
		test.Failure = problem
	case r.Error != "":
		problem.Type = "environment"
		test.Error = problem
	case r.Interrupted:
		problem.Type = "interrupted"
		test.Error = problem
	case o.Exit == exitcode.TooSlow:
		problem.Message = o.Meaning
		test.Failure = problem
	case r.Verdict == harness.Allowed:
		test.Skipped = problem
	case r.Verdict != harness.Valid:
		test.Error = problem
	}
	if o.Exit == exitcode.Valid {
		test.Out = &junitText{"\n" + fullText(in)}
	}
	suite.add(test)

	if search := extrasOf(&in).Search; search != nil {
		suite.Properties = append(suite.Properties, junitProperty{"runs", search.Counts.String()})
		for i, reason := range search.Reasons {
			suite.addReason(i, reason)
		}
	}
	return suite.write(w)
}

func (suite *junitSuite) add(test junitCase) {
	suite.Tests++
	switch {
	case test.Failure != nil:
		suite.Failures++
	case test.Error != nil:
		suite.Errors++
	case test.Skipped != nil:
		suite.Skipped++
	}
	suite.Cases = append(suite.Cases, test)
}

// addProblem adds a test case that is an error or is skipped.
func (suite *junitSuite) addProblem(title, name, what string, skipped bool) {
	test := junitCase{Name: clean(name, 200), Class: "capsize." + title}
	problem := &junitProblem{Message: cmp.Or(sentence(what), title), Type: title}
	if skipped {
		test.Skipped = problem
	} else {
		test.Error = problem
	}
	suite.add(test)
}

// noVerdictReasons is the title of the test cases of [junitSuite.addReason], and of the same list in other formats.
const noVerdictReasons = "Why runs reached no verdict"

// addReason adds a test case for runs without a verdict. It is an error exactly if they affect the exit code.
func (suite *junitSuite) addReason(index int, r runcount.Reason) {
	name := fmt.Sprintf("%d. %s", index+1, cmp.Or(r.Example.Cause, "other"))
	what := fmt.Sprintf("%s, such as seed %d: %s", harness.Counted(r.Runs, "run"), r.Example.Seed, r.Example.What)
	suite.addProblem(noVerdictReasons, name, what, r.Tolerated)
}

func (suite junitSuite) write(w io.Writer) error {
	if _, err := io.WriteString(w, xml.Header); err != nil {
		return err
	}
	encoder := xml.NewEncoder(w)
	encoder.Indent("", "  ")
	if err := encoder.Encode(suite); err != nil {
		return err
	}
	_, err := io.WriteString(w, "\n")
	return err
}

type junitSuite struct {
	XMLName    xml.Name        `xml:"testsuite"`
	Name       string          `xml:"name,attr"`
	Tests      int             `xml:"tests,attr"`
	Failures   int             `xml:"failures,attr"`
	Errors     int             `xml:"errors,attr"`
	Skipped    int             `xml:"skipped,attr"`
	Time       string          `xml:"time,attr"`
	Timestamp  string          `xml:"timestamp,attr,omitempty"`
	Properties []junitProperty `xml:"properties>property"`
	Cases      []junitCase     `xml:"testcase"`
}

type junitProperty struct {
	Name  string `xml:"name,attr"`
	Value string `xml:"value,attr"`
}

type junitCase struct {
	Name    string        `xml:"name,attr"`
	Class   string        `xml:"classname,attr"`
	Time    string        `xml:"time,attr,omitempty"`
	Failure *junitProblem `xml:"failure"`
	Error   *junitProblem `xml:"error"`
	Skipped *junitProblem `xml:"skipped"`
	Out     *junitText    `xml:"system-out"`
}

type junitText struct {
	Text string `xml:",cdata"`
}

type junitProblem struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr"`
	Text    string `xml:",cdata"`
}

// caseName tells the runs of a target apart. CI servers show only the first of several test cases with the same name.
func caseName(in Input) string {
	if in.Info.Schema == "" {
		return cmp.Or(clean(in.Results.Run, 200), "history")
	}
	return strings.Join(append(nonEmpty(in.Info.Nemesis), fmt.Sprintf("seed=%d", in.Results.Seed)), " ")
}

// violationType returns the name of the check that failed.
func violationType(r harness.Results) string {
	for _, c := range r.Checks {
		if c.Verdict == harness.Invalid && c.Name != "" {
			if c.Name == "linearizable" {
				return "linearizability"
			}
			return clean(c.Name, 60)
		}
	}
	return "violation"
}

func junitProperties(in Input) []junitProperty {
	var list []junitProperty
	add := func(name, value string) {
		if value != "" {
			list = append(list, junitProperty{name, clean(value, longestCommand)})
		}
	}
	add("verdict", in.Results.Verdict.String())
	add("seed", fmt.Sprint(in.Results.Seed))
	add("run", in.Results.Run)
	add("held to", heldTo(in.Results))
	add("repro", recordedCommand(in.Results.Repro))
	if in.Folder != "" {
		add("report", in.Folder+"/report.html")
	}
	return list
}

func nonEmpty(words ...string) []string {
	var list []string
	for _, word := range words {
		if word != "" {
			list = append(list, clean(word, 120))
		}
	}
	return list
}
