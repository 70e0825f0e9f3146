package testtier

import (
	"slices"
	"testing"
)

func TestSlowTestsRunWhateverIsSelected(t *testing.T) {
	defer setShort(t, testing.Short())
	setShort(t, false)
	all := []int{1, 2, 3, 4}
	for _, c := range []struct {
		name, system, nightly, selection string
		want                             string
		cases                            []int
	}{
		{"default tier", "", "", "", "skipped", []int{1, 4}},
		{"system tier", "1", "", "", "ran", all},
		{"not selected", "1", "", "none", "ran", all},
		{"nightly tier", "", "1", "", "ran", all},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv(systemVariable, c.system)
			t.Setenv(nightlyVariable, c.nightly)
			t.Setenv(selectionVariable, c.selection)
			if got := outcome(t, Slow); got != c.want {
				t.Errorf("the slow test %s, want %s", got, c.want)
			}
			if got := QuickSample(3, all); !slices.Equal(got, c.cases) {
				t.Errorf("the cases are %v, want %v", got, c.cases)
			}
		})
	}
}
