package browse

import (
	"cmp"
	"context"
	_ "embed"
	"html/template"
	"io"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

//go:embed pages.html
var pageTemplates string

var pages = sync.OnceValue(func() *template.Template {
	all := template.New("").Funcs(template.FuncMap{
		"listed": func(texts []string) string { return prose.Listed(texts, maxListed) },
		"number": func(n int) string { return prose.Number(n) },
		"time":   func(t time.Time) string { return t.Local().Format("2006-01-02 15:04") },
		"lower":  strings.ToLower,
	})
	template.Must(all.New("style").Parse(layout.StyleElement()))
	return template.Must(all.Parse(pageTemplates))
})

// How much the index shows.
const (
	maxListed   = 4   // targets or faults of an entry
	previewRows = 5   // of the nightly runs and the comparisons, while all kinds are shown
	pageRows    = 100 // otherwise
)

// filter selects entries. An empty field matches all.
type filter struct{ Verdict, Target, Fault, Kind string }

func filterOf(query url.Values) filter {
	return filter{Verdict: query.Get("verdict"), Target: query.Get("target"), Fault: query.Get("fault"), Kind: query.Get("kind")}
}

func (f filter) matches(e Entry) bool {
	return (f.Verdict == "" || f.Verdict == e.Outcome.Class) &&
		(f.Target == "" || slices.Contains(e.Targets, f.Target)) &&
		(f.Fault == "" || slices.Contains(e.Faults, f.Fault))
}

// IsSet reports whether the filter leaves anything out.
func (f filter) IsSet() bool { return f != filter{} }

// link returns the address of a page of one kind of entries. The first page is 0.
func (f filter) link(k kind, page int) string {
	query := url.Values{"verdict": {f.Verdict}, "target": {f.Target}, "fault": {f.Fault}, "kind": {string(k)}, "page": {strconv.Itoa(page)}}
	maps.DeleteFunc(query, func(_ string, values []string) bool { return values[0] == "" || values[0] == "0" })
	return "/?" + query.Encode()
}

// menu is the choice of one field of a filter.
type menu struct {
	Name, Chosen string
	Options      []string
}

// menus offers what some entries have.
func (f filter) menus(entries []Entry) []menu {
	targets, faults := map[string]bool{f.Target: true}, map[string]bool{f.Fault: true}
	for _, e := range entries {
		for _, target := range e.Targets {
			targets[target] = true
		}
		for _, fault := range e.Faults {
			faults[fault] = true
		}
	}
	delete(targets, "")
	delete(faults, "")
	return []menu{
		{"verdict", f.Verdict, classes},
		{"target", f.Target, slices.Sorted(maps.Keys(targets))},
		{"fault", f.Fault, slices.Sorted(maps.Keys(faults))},
	}
}

// section is a page of the entries of one kind, the newest first.
type section struct {
	kind         kind
	Title        string
	Total        int
	Entries      []Entry
	Newer, Older string // links; "" at either end
}

func (s *Results) writeIndex(ctx context.Context, w io.Writer, query url.Values) error {
	var all []Entry
	items, unread := s.current(ctx)
	for _, it := range items {
		all = append(all, it.entries...)
	}
	slices.SortFunc(all, func(a, b Entry) int { return cmp.Or(b.Time.Compare(a.Time), strings.Compare(b.Link, a.Link)) })

	f := filterOf(query)
	page, _ := strconv.Atoi(query.Get("page")) // anything else is the first page
	var sections []section
	for _, sec := range []section{{kind: nightKind, Title: "Nightly runs"}, {kind: comparisonKind, Title: "Comparisons"}, {kind: runKind, Title: "Runs"}} {
		if sec.fill(all, f, page); sec.Total > 0 && (f.Kind == "" || f.Kind == string(sec.kind)) {
			sections = append(sections, sec)
		}
	}
	return pages().ExecuteTemplate(w, "index", map[string]any{
		"Dir": s.root.Name(), "Unread": unread, "Filter": f, "Menus": f.menus(all), "Sections": sections,
	})
}

func (s *section) fill(all []Entry, f filter, page int) {
	var matching []Entry
	for _, e := range all {
		if e.kind == s.kind && f.matches(e) {
			matching = append(matching, e)
		}
	}
	s.Total = len(matching)

	if f.Kind == "" && s.kind != runKind {
		s.Entries = matching[:min(s.Total, previewRows)]
		if s.Total > previewRows {
			s.Older = f.link(s.kind, 0)
		}
		return
	}

	page = max(min(page, (s.Total-1)/pageRows), 0)
	s.Entries = matching[page*pageRows : min((page+1)*pageRows, s.Total)]
	if page > 0 {
		s.Newer = f.link(s.kind, page-1)
	}
	if (page+1)*pageRows < s.Total {
		s.Older = f.link(s.kind, page+1)
	}
}
