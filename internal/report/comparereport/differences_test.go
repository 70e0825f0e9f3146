package comparereport

import "testing"

func TestAComparisonPrefersTheSettingsThatDifferToTheFiles(t *testing.T) {
	weak := &Compared{Target: "weak", Settings: []string{"w=1", "arbiters=0"}, FileDifferences: []string{"setup: W=1"}}
	strong := &Compared{Target: "strong", Settings: []string{"w=majority", "arbiters=0"}, FileDifferences: []string{"setup: W=majority"}}
	c := Comparison{Targets: []*Compared{weak, strong, {Target: "etcd"}}}
	if got, want := c.differencesText(), "How they differ: weak has w=1; strong has w=majority."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	strong.Settings = weak.Settings
	if got, want := c.differencesText(), "How they differ: weak has setup: W=1; strong has setup: W=majority."; got != want {
		t.Errorf("with the same settings: got %q, want %q", got, want)
	}
}
