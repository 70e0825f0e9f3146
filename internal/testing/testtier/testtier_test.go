package testtier

import (
	"flag"
	"runtime"
	"strconv"
	"testing"
)

// recorder records how a test ends.
type recorder struct {
	testing.TB
	outcome string
}

func (r *recorder) end(outcome string) {
	r.outcome = outcome
	runtime.Goexit()
}

func (r *recorder) Skip(...any)          { r.end("skipped") }
func (r *recorder) Skipf(string, ...any) { r.end("skipped") }
func (r *recorder) Fatal(...any)         { r.end("failed") }

func outcome(t *testing.T, test func(testing.TB)) string {
	r := &recorder{TB: t, outcome: "ran"}
	done := make(chan struct{})
	go func() {
		defer close(done)
		test(r)
	}()
	<-done
	return r.outcome
}

func setShort(t *testing.T, short bool) {
	if err := flag.Set("test.short", strconv.FormatBool(short)); err != nil {
		t.Fatal(err)
	}
}

func TestTiers(t *testing.T) {
	defer setShort(t, testing.Short())
	tests := [...]func(testing.TB){
		func(t testing.TB) { Prerequisite(t).Skip("missing") },
		func(t testing.TB) { System(t) },
		func(t testing.TB) { System(t).Skipf("%s is missing", "redis-server") },
		func(t testing.TB) { Nightly(t) },
	}
	for _, c := range []struct {
		name, system, nightly string
		short                 bool
		want                  [len(tests)]string
		seeds                 int
	}{
		{"default", "", "", false, [...]string{"skipped", "skipped", "skipped", "skipped"}, 1},
		{"switched off", "0", "0", false, [...]string{"skipped", "skipped", "skipped", "skipped"}, 1},
		{"short", "1", "1", true, [...]string{"skipped", "skipped", "skipped", "skipped"}, 1},
		{"system", "1", "", false, [...]string{"failed", "ran", "failed", "skipped"}, 1},
		{"nightly", "", "1", false, [...]string{"failed", "ran", "failed", "ran"}, 100},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv(systemVariable, c.system)
			t.Setenv(nightlyVariable, c.nightly)
			t.Setenv(selectionVariable, "")
			setShort(t, c.short)
			for i, test := range tests {
				if got := outcome(t, test); got != c.want[i] {
					t.Errorf("test %d %s, want %s", i, got, c.want[i])
				}
			}
			if got := Sweep(1, 100); got != c.seeds {
				t.Errorf("the sweep has %d seeds, want %d", got, c.seeds)
			}
		})
	}
}
