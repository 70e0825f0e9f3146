package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/internal/host/store"
)

// describer writes the cases of the record at path below the directory out.
type describer func(out, path string) error

// describerOf returns the describer for a file or a directory, or nil if it does not identify a record.
func describerOf(path string) describer {
	switch name := filepath.Base(path); {
	case name == store.RunFile:
		return describeRun
	case strings.HasSuffix(name, sampleSuffix):
		return describeSample
	case name == nightFile:
		return describeNight
	case len(runsIn(path)) > 1:
		return describeSeries
	}
	return nil
}

// describeAll describes the records below dirs. Reports quote paths, so dirs must be relative.
func describeAll(out string, dirs []string) error {
	paths, err := findRecords(dirs)
	if err != nil {
		return err
	}

	errs := make([]error, len(paths))
	slots := make(chan struct{}, runtime.GOMAXPROCS(0))
	var running sync.WaitGroup
	for i, path := range paths {
		slots <- struct{}{}
		running.Go(func() {
			if err := describerOf(path)(out, path); err != nil {
				errs[i] = fmt.Errorf("%s: %w", path, err)
			}
			<-slots
		})
	}
	running.Wait()
	return errors.Join(errs...)
}

func findRecords(dirs []string) ([]string, error) {
	var paths []string
	for _, dir := range dirs {
		err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			if describerOf(path) != nil {
				paths = append(paths, path)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return paths, nil
}

// outputs holds the files of one case by their names. A case is a record, or a variant of a record.
type outputs map[string][]byte

// addf adds a file with one line.
func (o outputs) addf(name, format string, args ...any) {
	o[name] = fmt.Appendf(nil, format+"\n", args...)
}

// render adds a file with what write produces. An error is part of the behaviour that is compared.
func (o outputs) render(name string, write func(io.Writer) error) {
	var text bytes.Buffer
	if err := write(&text); err != nil {
		fmt.Fprintln(&text, "error:", err)
	}
	o[name] = text.Bytes()
}

// addJSON adds a file with a value, indented so that diff shows the field that has changed.
func (o outputs) addJSON(name string, value any) {
	o.render(name, func(w io.Writer) error {
		encoder := json.NewEncoder(w)
		encoder.SetIndent("", "  ")
		encoder.SetEscapeHTML(false)
		return encoder.Encode(value)
	})
}

func (o outputs) save(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for name, content := range o {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o644); err != nil {
			return err
		}
	}
	return nil
}
