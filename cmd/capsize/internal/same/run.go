package main

import (
	"context"
	"path/filepath"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/workloads"
)

// subject is a record with its checker.
type subject struct {
	name    string // the directory of its cases, below the output directory
	dir     string // of a run; "" for a sample
	rec     harness.Recorded
	checker harness.Checker
}

func (s subject) isIn(dir string) bool { return filepath.Base(filepath.Dir(s.name)) == dir }

// describe checks the record and its variants.
func (s subject) describe(out string) error {
	out = filepath.Join(out, s.name)
	if err := describeInFull(judge(context.Background(), s)).save(filepath.Join(out, "checked")); err != nil {
		return err
	}
	for _, v := range variantsOf(s) {
		varied := s
		varied.rec = v.of(s.rec)
		if err := describeResults(judge(context.Background(), varied)).save(filepath.Join(out, v.name())); err != nil {
			return err
		}
	}
	if !s.isIn(everyChangeDir) && !s.isIn(everyPairDir) {
		return nil
	}
	for name, check := range unusualChecks {
		if err := describeResults(check(s)).save(filepath.Join(out, name)); err != nil {
			return err
		}
	}
	return nil
}

// describeRun describes a run's directory: checked again, and with the results that it has stored.
func describeRun(out, path string) error {
	folder := store.Folder{Dir: filepath.Dir(path)}
	rec, err := harness.Open(folder.Dir)
	if err != nil {
		return err
	}
	workload, err := workloads.ByName(rec.Info.Workload)
	if err != nil {
		return err
	}
	if err := (subject{name: folder.Dir, dir: folder.Dir, rec: rec, checker: workload.Checker}).describe(out); err != nil {
		return err
	}

	files := outputs{}
	if stored, err := harness.ReadResults(folder.Dir); err != nil { // as for the results of the earliest releases
		files.addf("error", "%v", err)
	} else {
		stored.Recorded = &rec
		files = describeResults(stored)
	}
	return files.save(filepath.Join(out, folder.Dir, "stored"))
}
