package reporttest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/debug/messages"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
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
	e := in.Why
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

// WithExplanation adds what capsize why might find out about the fixture [Violation].
func WithExplanation(in figure.Input) figure.Input {
	needed := why.Evidence{Need: why.Needed, With: stats.Rate{Hits: 10, Runs: 10}, Without: stats.Rate{Runs: 10}}
	all := []messages.Message{
		{
			ID: 1, From: "n1", To: "n3", Type: messages.Data,
			Sent: layout.Duration(11_001), Held: new(layout.Duration(11_001)), Delivered: new(layout.Duration(11_900)),
			MessageLabel: harness.MessageLabel{Kind: "heartbeat accepted", Term: 3},
		},
		{ID: 2, From: "n3", To: "n2", Type: messages.Datagram, Size: 87, Excerpt: "PING", Sent: layout.Duration(11_100), Dropped: new(layout.Duration(11_100))},
		{ID: 3, From: "n4", To: "n5", Type: messages.Data, Size: 9, Sent: layout.Duration(11_200), Arrived: new(layout.Duration(11_201))},
	}
	end := layout.Duration(11_993.1)
	in.Why = &why.Explanation{
		Violation: why.Violation{Finding: in.Results.Findings[0], At: end, Began: layout.Duration(11_992.5), Node: "n3", Faults: 1},
		Futures:   10, Replays: 40,
		Faults: []why.Fault{{ID: 3, Name: "partition:leader on n3", Began: 11 * time.Second, Evidence: needed}},
		Moment: &why.Moment{
			Before: &why.Point{At: 11 * time.Second, Rate: needed.Without}, After: &why.Point{At: 11*time.Second + 1, Rate: needed.With},
		},
		Messages: &why.Messages{Tested: 3, Found: []why.Message{{Message: all[0], Evidence: needed}}},
		Diagram: why.Diagram{
			From: layout.Duration(10_995), To: end, Messages: all, Recorded: 900,
			Terms: []why.Term{{Node: "n3", Term: 3, From: layout.Duration(4600), Until: end}, {Node: "n5", Term: 4, From: layout.Duration(11_500), Until: end}},
		},
	}
	return in
}

// InLargeCluster gives an explained run 40 nodes, of which 15 send a message.
func InLargeCluster(in figure.Input) figure.Input {
	in.Info.Nodes = slices.Clone(in.Info.Nodes)
	for i := len(in.Info.Nodes); i < 40; i++ {
		in.Info.Nodes = slices.Insert(in.Info.Nodes, 0, fmt.Sprint("storage", i))
	}
	for i, node := range in.Info.Nodes[:15] {
		m := messages.Message{ID: 10 + i, From: node, To: "n3", Type: messages.Data, Sent: layout.Duration(11_300), Delivered: new(layout.Duration(11_301))}
		in.Why.Diagram.Messages = append(in.Why.Diagram.Messages, m)
	}
	return in
}
