package plans

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func readWithChecks(t *testing.T, text string) (Plan, error) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, content := range map[string]string{"c.yaml": "services: {api: {image: a}, db1: {image: b}, db2: {image: b}}", "p.yaml": text} {
		if err := os.WriteFile(name, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	p, err := Read("p.yaml")
	if err != nil {
		return p, err
	}
	return p, p.validateChecks()
}

func TestChecksAreStoredAndNeedTrust(t *testing.T) {
	p, err := readWithChecks(t, `compose: c.yaml
checks:
  "z: first":
    db: |
      -- a comment
      SELECT a, b FROM t
  run:
    api: verify \
      --all
  404: {db2: '! grep x f'}
`)
	want := Checks{{"z: first", "db", "-- a comment\nSELECT a, b FROM t"}, {"run", "api", "verify \\\n --all"}, {"404", "db2", "! grep x f"}}
	if err != nil || !slices.Equal(p.Checks, want) {
		t.Fatalf("%q, %v", p.Checks, err)
	}
	if again, err := Parse(p.Text(), "again.yaml"); err != nil || !slices.Equal(again.Checks, want) {
		t.Errorf("%s\nwas read as %q, %v", p.Text(), again.Checks, err)
	}

	with := p.Commands()
	p.Checks = nil
	if added := with[len(p.Commands()):]; len(added) != len(want) || added[2] != "check in db2: ! grep x f" {
		t.Errorf("the checks add %q to what is trusted", added)
	}
}

func TestAWrongCheckIsRefusedWithItsLine(t *testing.T) {
	for check, want := range map[string]string{
		"- SELECT 1":                  "must map the name",
		"a: SELECT 1":                 "needs a service",
		"a: {}":                       "needs a service",
		"'': {db: x}":                 "one line of 1 to",
		"a: {db: }":                   "has no query or command",
		"a: {db: SELECT a, b FROM t}": "at a comma",
		"a: {db: x, api: y}":          "more than one service",
		"a: {api: [ -f x ]}":          "not a list",
		"a: {api: ! grep x f}":        "as a tag",
		"a: {api: GET /audit}":        "is a request",
		"a: {db: SELCT 1}":            `did you mean "SELECT"`,
		"a: {db: DELETE FROM t}":      "not a query",
		"a: {db: 'x {acknowledged:b}'}\ncalls: {b: POST /b}":                                   "b sends no value",
		"a: {db: 'x {acknowledged:b}'}\ncalls: {b: \"POST /b\\nuntil GET /b\\nPUT /{value}\"}": "b sends no value",
		"a: {apy: x}":            `unknown service "apy"`,
		"a: {api: x}\nomit: api": "which is omitted",
	} {
		_, err := readWithChecks(t, "compose: c.yaml\nchecks:\n  "+check)
		if err == nil || !strings.HasPrefix(err.Error(), "p.yaml:3:") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", check, err, want)
		}
	}
	for query, want := range map[string]string{"SELECT data #> '{a}' FROM t": "start of a comment", "SELECT 'a: b' FROM t": `write "db: |"`} {
		_, err := readWithChecks(t, "compose: c.yaml\nchecks:\n  a:\n    db: "+query)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", query, err, want)
		}
	}
}
