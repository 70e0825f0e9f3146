package comparefile

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/plans"
)

func TestTwoComparisonsOfOneSecondHaveTheirOwnFiles(t *testing.T) {
	out, now := t.TempDir(), time.Now()
	files := []*File{{Rows: []*Row{{Target: "etcd"}}}, {Rows: []*Row{{Target: "redis"}}}}
	for _, f := range files {
		if err := f.Create(out, now); err != nil {
			t.Fatal(err)
		}
	}
	for _, want := range files {
		if got, err := Read(want.Path); err != nil || !IsName(want.Path) || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v and the error %v, want %+v", got, err, want)
		}
	}
}

func TestTwoCommandsThatExtendOneComparisonBothKeepTheirTargets(t *testing.T) {
	first := &File{Rows: []*Row{{Target: "etcd"}}}
	if err := first.Create(t.TempDir(), time.Now()); err != nil {
		t.Fatal(err)
	}
	second, err := Read(first.Path)
	if err != nil {
		t.Fatal(err)
	}

	added := map[string]*File{"redis": first, "valkey": second}
	for target, f := range added {
		f.Rows = append(f.Rows, &Row{Target: target})
		if err := f.Save(); err != nil {
			t.Fatal(err)
		}
	}
	for target, f := range added {
		if stored, err := Read(f.Path); err != nil || stored.Row("etcd") == nil || stored.Row(target) == nil {
			t.Errorf("%s lacks %s: %+v, %v", f.Path, target, stored, err)
		}
	}
}

// A rate of 0 means no limit if the user wrote it, and otherwise the default.
func TestThePlanKeepsWhichKeysWereGiven(t *testing.T) {
	for _, given := range []map[string]bool{{"nodes": true}, {"nodes": true, "rate": true}} {
		var f File
		f.SetPlan(plans.Plan{Nodes: 5, Given: given})
		if got, err := f.ReadPlan(); err != nil || got.Nodes != 5 || !reflect.DeepEqual(got.Given, given) {
			t.Errorf("got %+v and the error %v, want the keys %v", got, err, given)
		}
	}
}

func TestADamagedFileIsRefused(t *testing.T) {
	const head = `{"schema": "` + Schema + `", "targets": `
	for text, want := range map[string]string{
		`{"targets": [`:                               "unexpected end",
		`{"targets": [{"target": "etcd"}]}`:           `has schema ""`,
		head + `[]}`:                                  "list of targets",
		head + `[{"runs": [{"trial": "flood"}]}]}`:    "does not know",
		head + `[null]}`:                              "list of targets",
		head + `[{"runs": [null]}]}`:                  "beside the file",
		head + `[{"runs": [{"dir": "../other"}]}]}`:   "beside the file",
		head + `[{"runs": [{"dir": ".."}]}]}`:         "beside the file",
		head + `[{"runs": [{"dir": "/elsewhere"}]}]}`: "beside the file",
	} {
		path := filepath.Join(t.TempDir(), suffix)
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := Read(path); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: got the error %v, want %q", text, err, want)
		}
	}
}
