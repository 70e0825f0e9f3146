package main

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/workloads"
)

const sampleSuffix = ".sample.json.gz"

// sample holds the arguments of one call of harness.Judge. Unlike a run's directory, it can hold any record that a unit test builds,
// such as an imported history without times. It has no results.
type sample struct {
	Record harness.Recorded
	// Workload names the built-in workload whose checker is used, unless the sample has a Script.
	Workload string
	Script   *script
}

func describeSample(out, path string) error {
	s, err := readSample(path)
	if err != nil {
		return err
	}
	checker, err := s.checker()
	if err != nil {
		return err
	}
	return subject{name: strings.TrimSuffix(path, sampleSuffix), rec: s.Record, checker: checker}.describe(out)
}

func readSample(path string) (sample, error) {
	var s sample
	file, err := os.Open(path)
	if err != nil {
		return s, err
	}
	defer func() { _ = file.Close() }()
	text, err := gzip.NewReader(file)
	if err != nil {
		return s, err
	}
	decoder := json.NewDecoder(text)
	decoder.UseNumber()
	decoder.DisallowUnknownFields() // a field that is lost would silently weaken the sample
	if err := decoder.Decode(&s); err != nil {
		return s, err
	}

	// A sample is not a run's directory, so no migration has seen it.
	info := &s.Record.Info
	info.Repro = cmdline.Migrate(info.Repro)
	info.FromUnnamedGoTest = info.GoTest == "" && strings.Contains(info.Repro, " -capsize.seed=")
	if info.Runtime == "virtual" {
		info.Runtime = harness.VirtualRuntime
	}

	for i := range s.Record.History.Pairs {
		p := &s.Record.History.Pairs[i]
		if err := errors.Join(normalize(&p.Input), normalize(&p.Output)); err != nil {
			return s, fmt.Errorf("operation %d: %w", p.Index, err)
		}
	}
	return s, nil
}

// normalize converts a value that was decoded from JSON to the form that a history has.
func normalize(value *any) (err error) {
	switch v := (*value).(type) {
	case json.Number:
		if *value, err = v.Int64(); err != nil {
			*value, err = v.Float64()
		}
	case []any:
		for i := range v {
			if err := normalize(&v[i]); err != nil {
				return err
			}
		}
		*value, err = history.Normalize(v)
	}
	return err
}

func (s sample) checker() (harness.Checker, error) {
	if s.Script != nil {
		return s.Script.checker(), nil
	}
	workload, err := workloads.ByName(s.Workload)
	return workload.Checker, err
}
