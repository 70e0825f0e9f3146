package layout

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"

	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Add appends a test case, and counts its outcome.
func (suite *JUnitSuite) Add(test JUnitCase) {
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

// AddProblem adds a test case that is an error or is skipped.
func (suite *JUnitSuite) AddProblem(title, name, what string, skipped bool) {
	test := JUnitCase{Name: Clean(name, 200), Class: "capsize." + title}
	problem := &JUnitProblem{Message: cmp.Or(Sentence(what), title), Type: title}
	if skipped {
		test.Skipped = problem
	} else {
		test.Error = problem
	}
	suite.Add(test)
}

// NoVerdictReasons is the title of the test cases of [JUnitSuite.AddReason], and of the same list in other formats.
const NoVerdictReasons = "Why runs reached no verdict"

// AddReason adds a test case for runs without a verdict. It is an error exactly if they affect the exit code.
func (suite *JUnitSuite) AddReason(index int, r runcount.Reason) {
	name := fmt.Sprintf("%d. %s", index+1, cmp.Or(r.Example.Cause, "other"))
	what := fmt.Sprintf("%s, such as seed %d: %s", prose.Counted(r.Runs, "run"), r.Example.Seed, r.Example.What)
	suite.AddProblem(NoVerdictReasons, name, what, r.Tolerated)
}

// Write writes the suite as an XML document.
func (suite JUnitSuite) Write(w io.Writer) error {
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

// JUnitSuite is the root element of a JUnit file.
type JUnitSuite struct {
	XMLName    xml.Name        `xml:"testsuite"`
	Name       string          `xml:"name,attr"`
	Tests      int             `xml:"tests,attr"`
	Failures   int             `xml:"failures,attr"`
	Errors     int             `xml:"errors,attr"`
	Skipped    int             `xml:"skipped,attr"`
	Time       string          `xml:"time,attr"`
	Timestamp  string          `xml:"timestamp,attr,omitempty"`
	Properties []JUnitProperty `xml:"properties>property"`
	Cases      []JUnitCase     `xml:"testcase"`
}

// JUnitProperty is a named value that describes a suite.
type JUnitProperty struct {
	Name  string `xml:"name,attr"`
	Value string `xml:"value,attr"`
}

// JUnitCase is a test case. It has passed if it has no failure, has no error and was not skipped.
type JUnitCase struct {
	Name    string        `xml:"name,attr"`
	Class   string        `xml:"classname,attr"`
	Time    string        `xml:"time,attr,omitempty"`
	Failure *JUnitProblem `xml:"failure"`
	Error   *JUnitProblem `xml:"error"`
	Skipped *JUnitProblem `xml:"skipped"`
	Out     *JUnitText    `xml:"system-out"`
}

// JUnitText is the output of a test case.
type JUnitText struct {
	Text string `xml:",cdata"`
}

// JUnitProblem says why a test case failed, had an error or was skipped.
type JUnitProblem struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr"`
	Text    string `xml:",cdata"`
}
