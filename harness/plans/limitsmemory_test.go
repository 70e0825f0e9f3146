package plans

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/nemesis"
)

func TestOnlyAFaultLimitsMemory(t *testing.T) {
	withFile := func(text string) Plan {
		path := filepath.Join(t.TempDir(), "schedule.yaml")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return Plan{ScheduleFile: path}
	}

	for name, c := range map[string]struct {
		plan Plan
		want bool
	}{
		"a lane":           {Plan{Nemesis: "kill + squeeze:one:cpu=0.1,memory=64MB"}, true},
		"only the CPU":     {Plan{Nemesis: "squeeze:one:cpu=0.1"}, false},
		"no faults":        {Plan{}, false},
		"a schedule":       {Plan{Schedule: []nemesis.Line{{For: time.Second, Fault: "squeeze:one:memory=64MB"}}}, true},
		"a schedule file":  {withFile(`- {at: 1s, for: 1s, fault: "squeeze:one:memory=64MB"}`), true},
		"a file's comment": {withFile("# memory=64MB was too little\n" + `- {at: 1s, for: 1s, fault: kill}`), false},
	} {
		if got := (Parts{Faults: nemesis.All()}).limitsMemory(c.plan, nil); got != c.want {
			t.Errorf("%s limits memory: %t", name, got)
		}
	}
}
