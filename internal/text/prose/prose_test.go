package prose

import "testing"

func TestAnd(t *testing.T) {
	for want, items := range map[string][]string{
		"":              nil,
		"n1":            {"n1"},
		"n1 and n2":     {"n1", "n2"},
		"n1, n2 and n3": {"n1", "n2", "n3"},
	} {
		if got := And(items); got != want {
			t.Errorf("And(%q) = %q, want %q", items, got, want)
		}
	}
}
