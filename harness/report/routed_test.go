package report

import (
	"io"
	"regexp"
	"strings"
	"testing"
)

func TestARoutedResponseIsNotAttributedToTheNode(t *testing.T) {
	attribution := regexp.MustCompile(`n\d (returned|acknowledged)|n3 became leader \S+ \S+ before`)
	for name, render := range map[string]func(io.Writer, Input) error{
		"page": HTML, "Markdown": Markdown, "JUnit": JUnit,
		"terminal": func(w io.Writer, in Input) error { return Text(w, in, TextOptions{}) },
		"explain":  func(w io.Writer, in Input) error { return Explain(w, in, meaning, TextOptions{}) },
	} {
		for _, routed := range []bool{false, true} {
			in := violation(400)
			f := &in.Results.Findings[0]
			f.Events = append(f.Events, leads("n3", 5, 11_900))
			for i := range f.Ops {
				f.Ops[i].Routed = routed
			}

			var out strings.Builder
			if err := render(&out, in); err != nil {
				t.Fatal(err)
			}
			text := strings.Join(strings.Fields(out.String()), " ")
			if found := attribution.FindString(text); (found == "") != routed || strings.Contains(text, "a client of n3") != routed {
				t.Errorf("%s, routed %t: found %q in:\n%s", name, routed, found, clip(out.String(), 3000))
			}
			if name == "terminal" && routed && !strings.Contains(text, "The cluster returned 12") {
				t.Errorf("the explanation does not begin with a capital letter:\n%s", out.String())
			}
		}
	}
}
