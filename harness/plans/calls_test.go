package plans_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/plans"
)

func TestAnUnquotedTemplateGetsAdvice(t *testing.T) {
	for text, want := range map[string]string{
		"calls:\n  read: GET /{key}\n  write: POST /k {\"{key}\": {value}}\n": `write: 'POST /k {"{key}": {value}}'`,
		"calls:\r\n  set.add: POST /q {\"q\": \"'{key}'\"}\r\n":               `set.add: 'POST /q {"q": "''{key}''"}'`,
		"failed_if: Error: busy\n":                                            `failed_if: 'Error: busy'`,
		"failed_if: 200 Error:\nnodes: 3\n":                                   `failed_if: '200 Error:'`,
		"failed_if: [45]03\n":                                                 `failed_if: '[45]03'`,
		"calls: {read: GET /{key}}\n":                                         "on a line of its own",
	} {
		if _, err := plans.Parse([]byte(text), "plan.yaml"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\ngot  %v\nwant %s", text, err, want)
		}
	}
}

func TestRecordedTemplatesAreReadBackUnchanged(t *testing.T) {
	for width := 30; width < 90; width++ {
		long := strings.Repeat("x", width)
		p := plans.Plan{
			Calls:   []string{`write=POST /k {"` + long + `": "it's \" #  {value}"} -> /a\ b/`, "read=GET /q?q=" + long + "\n  FROM t"},
			Headers: []string{"Authorization: Bearer {env:TOKEN}"}, EmptyIf: "404", FailedIf: `^200 ` + long + `\ Error: `,
		}
		again := parsed(t, string(p.Text()))
		if !slices.Equal(again.Calls, p.Calls) || !slices.Equal(again.Headers, p.Headers) || again.EmptyIf != p.EmptyIf || again.FailedIf != p.FailedIf {
			t.Fatalf("%s\nis read as\n%s", p.Text(), again.Text())
		}
	}
}

func TestAFlagReplacesOneTemplateOfAPlan(t *testing.T) {
	file := parsed(t, "calls:\n  read: GET /{key}\n  write: PUT /{key} {value}\nempty_if: 404\n")
	p := plans.Plan{Calls: []string{"read=GET /{key}?stale"}}.Under(file)
	if want := []string{"write=PUT /{key} {value}", "read=GET /{key}?stale"}; !slices.Equal(p.Calls, want) || p.EmptyIf != "404" {
		t.Errorf("got %q and empty_if %q", p.Calls, p.EmptyIf)
	}
}

func TestCallsThatSendAVariableAreShownForApproval(t *testing.T) {
	p := parsed(t, "run: db\ncalls:\n  read: GET /{key}\n  write: PUT /{key}?token={env:TOKEN} {value}\n")
	if got, want := p.Commands(), []string{"run: db", "call: write=PUT /{key}?token={env:TOKEN} {value}"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
