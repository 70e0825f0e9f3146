package prose

import "testing"

func TestCounts(t *testing.T) {
	for want, got := range map[string]string{
		"no link":             SomeOf(0, 1, "link"),
		"none of the 4 links": SomeOf(0, 4, "link"),
		"3 of the 4 links":    SomeOf(3, 4, "link"),
		"the only link":       SomeOf(1, 1, "link"),
		"both links":          SomeOf(2, 2, "link"),
		"all 4 links":         SomeOf(4, 4, "link"),
		"no writes":           CountOrNo(0, "write"),
		"1 write":             CountOrNo(1, "write"),
		"once":                Times(1),
		"twice":               Times(2),
		"1,200 times":         Times(1200),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
