package reporttest

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/report/internal/figure"
	"github.com/capsize-dev/capsize/internal/why"
)

// HostileStrings holds strings that could break a report if they occur in a history, a log or an error.
func HostileStrings() []string {
	return []string{
		`<script>alert(1)</script>`,
		`"><img src=x onerror=alert(1)>`, `]]></failure><testcase name="x"/>`, `</script><h1>`,
		`' onmouseover='alert(1)`, "a\x00b\x07c\x1b[31mred\x1b]0;title\x07", "\u202egnp.exe\u202c",
		"\u200b\u2066\ufeff", "\xff\xfe\x80",
		"line\nline\r\nline\tend", "```\n# heading\n```", "| a | b |\n|---|", "{{.Outcome}}", "javascript:alert(1)",
		"&lt;b&gt;",
		"漢字かな交じり文漢字かな交じり文", "👩‍👩‍👧‍👦🔥🔥🔥", "e\u0301\u0301\u0301\u0301", strings.Repeat("A", 300_000), "", " ",
		"@everyone",
		"\ufffe\uffff", `--><!--`, `<svg/onload=alert(1)>`, `url(http://evil.example/x)`, `https://evil.example/`,
	}
}

// Poisoned returns an input in which every string is the hostile one.
func Poisoned(evil string) figure.Input {
	in := Violation(400)
	r, info := &in.Results, &in.Info
	for _, s := range []*string{&r.Run, &r.Target, &r.Workload, &r.Reason, &r.Bounded, &r.Observable, &r.Recoverable,
		&r.Repro, &info.ID, &info.Status, &info.Repro, &info.Target, &info.Bug, &info.Workload, &info.Nemesis,
		&r.Findings[0].Name, &r.Findings[0].Check, &r.Findings[0].Key, &r.Findings[0].Explanation,
		&r.Findings[0].Summary, &r.Checks[0].Name,
		&r.Checks[0].Reason, &in.Folder, &r.Error} {
		*s = evil
	}
	// an error has one element for each line, so use a single line to keep the number of elements the same
	r.Error = strings.ReplaceAll(evil, "\n", "\r")
	second := r.Findings[0] // the page shows more details of it than of the first
	second.Ops = slices.Clone(second.Ops)
	r.Findings = append(r.Findings, second)
	r.Promises = []harness.Guarantee{harness.Guarantee(evil)}
	r.Notes, info.Argv, info.Nodes = []string{evil}, []string{evil}, []string{evil}
	r.Checks[0].Undecided, r.Checks[0].Stats = []string{evil}, map[string]any{evil: evil}
	info.Versions = map[string]string{evil: evil}
	r.Kinds[evil] = r.Kinds["read"]
	values := []any{evil, []any{evil, nil, true, 1.5}, map[string]any{evil: evil}}
	for _, a := range r.Findings {
		for i := range a.Ops {
			op := &a.Ops[i]
			op.F, op.Key, op.Node, op.Error, op.Input, op.Output = evil, evil, evil, evil, values[i], values[i]
		}
	}
	for i := range r.Faults {
		f := &r.Faults[i]
		f.Fault, f.Detail, f.Evidence, f.Error, f.Nodes, f.State = evil, evil, evil, evil, []string{evil}, evil
	}
	for i := range r.Coverage {
		r.Coverage[i].Rule, r.Coverage[i].Detail = evil, evil
	}
	for i := range in.History.Pairs {
		p := &in.History.Pairs[i]
		p.Key, p.F, p.Node, p.Error, p.Input, p.Output = evil, evil, evil, evil, evil, evil
	}
	for i := range in.Events {
		in.Events[i].Node = evil
	}
	line := strings.ReplaceAll(evil, "\n", " ") + "\n" // each is a row
	in.Logs[evil] = []byte("2026-11-23T12:37:22.9Z " + line + line)
	return poisonExplanation(in, evil)
}

// poisonExplanation adds an explanation in which every text is the hostile one.
func poisonExplanation(in figure.Input, evil string) figure.Input {
	in = WithExplanation(in)
	e := figure.ExtrasOf(&in).Why
	label := harness.MessageLabel{Kind: evil, Detail: evil}
	e.Violation.Node = evil
	e.Faults[0].Name = evil
	e.Moment.Event = evil
	e.Messages.Found[0].MessageLabel = label
	e.Messages.Found[0].From = evil
	e.Faults = append(e.Faults, why.Fault{ID: 1, Evidence: why.Evidence{Need: why.Need(evil)}})
	e.Diagram.From = 0
	e.Diagram.Terms[0].Node = evil
	e.Diagram.Messages[0].MessageLabel = label
	e.Diagram.Messages[0].From = evil
	e.Diagram.Messages[0].To = evil
	e.Diagram.Messages[1].Excerpt = evil
	return in
}
