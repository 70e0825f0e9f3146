package program

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/clients/placeholder"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestMistakesAboutJoiningAndFilesAreRefused(t *testing.T) {
	for want, p := range map[string]plans.Plan{
		"{joiners:TEXT} has no closing brace":   {Run: plans.Command{"true", "{joiners:-join", "{name}"}},
		"unknown placeholder {joiner:-join n1}": {Run: plans.Command{"true", "{joiner:-join", "n1}"}},
		"program cannot be chosen":              {Run: plans.Command{"{founder:true}{joiners:false}"}},
		"all nodes run the same executable":     {Run: plans.Command{"go", "run", "-tags={founder:a}", "."}},
		"expected PATH=CONTENT":                 {Files: []string{"a.conf"}},
		"can write only to {data} and /tmp":     {Files: []string{"../etc/a.conf=1"}},
		"it is a directory":                     {Files: []string{"conf/=1"}},
		"both /data/a and /data/a/b":            {Files: []string{"a=1", "{data}/a/b=2"}},
		"variable is not set":                   {Files: []string{"a={env:CAPSIZE_TEST_UNSET}"}},
		"may have at most":                      {Files: []string{"a=" + strings.Repeat("x", maxConfigSize+1)}},
		"unknown placeholder {node}":            {Leader: "echo {node}"},
		"as --ready does not work":              {Run: plans.Command{"go", "run", "."}, Ready: "true", Runtime: harness.ContainerRuntime},
	} {
		p.Speaks = "http"
		if p.Run == nil {
			p.Run = plans.Command{"true"}
		}
		if _, err := Target(p); !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a refusal with %q", err, want)
		}
	}
}

func TestConfigurationFiles(t *testing.T) {
	server := &nodePlan{plan: plans.Plan{Files: []string{"conf/{name}.conf=a=%d{yyyy}\n{others-spaced:peer={name}\n}", "/tmp/id={number}"}}}
	want := map[string]string{"/data/conf/n2.conf": "a=%d{yyyy}\npeer=n1\npeer=n3\n", "/tmp/id": "2"}
	if got, err := server.config(placeholder.Values{Member: nodes.Member{Name: "n2", Names: nodes.Names(3)}}), server.checkConfig(); !maps.Equal(got, want) || err != nil {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

func TestAShimIsReplacedByItsProgram(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if _, missing := os.Stat("/bin/sh"); err != nil || missing != nil {
		t.Skip("needs a Unix shell")
	}
	root := filepath.Join(dir, ".pyenv")
	installation := root + "/versions/3.1"
	for path, script := range map[string]string{
		root + "/shims/snake":       "#!/bin/sh\nexit 1",
		root + "/bin/pyenv":         fmt.Sprintf("#!/bin/sh\n[ $1 = which ] && echo %s/bin/$2", installation),
		installation + "/bin/snake": "#!/bin/sh",
		installation + "/lib/os":    "",
		dir + "/client":             "#!/usr/bin/env snake",
	} {
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(script), 0o755)); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", root+"/shims")

	if path, err := find("snake"); path != installation+"/bin/snake" {
		t.Errorf("found %s, %v", path, err)
	}
	for _, argument := range []string{"exec snake a.py", dir + "/client"} {
		found := namedBy([]string{argument})
		if !slices.Contains(found.files, installation) || found.path != installation+"/bin:"+usualPath {
			t.Errorf("%s names %+v", argument, found)
		}
	}
}
