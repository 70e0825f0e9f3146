package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/node/survey"
)

// SurveyService surveys the files of another container, whose pid namespace it shares. Its argument is a [Survey], and its output an
// [Answer] with a survey.Result, both as JSON.
const SurveyService = "survey"

// The commands about the files outside a node's disk.
const (
	SurveyFiles       = "survey files"
	EmptySharedMemory = "empty shared memory"
	ReadFile          = "read file"
)

// File is a file of a native node that runs an image.
type File struct {
	Root string `json:"root"` // the image's root directory
	Path string `json:"path"`
}

// SharedMemory is the directory whose files survive the death of a node's processes, but not a power loss.
const SharedMemory = "/dev/shm"

// Survey asks for a survey of a container's files.
type Survey struct {
	// Container is the ID of the container, or "" if the pid namespace is its own.
	Container string         `json:"container"`
	Request   survey.Request `json:"request"`
}

func serveSurvey(_ context.Context, args []string, _ func(string)) error {
	var s Survey
	if len(args) != 1 || json.Unmarshal([]byte(args[0]), &s) != nil {
		return errors.New("expected a JSON request as the only argument")
	}

	var answer Answer
	result, err := s.take()
	if err == nil {
		answer.Output, err = json.Marshal(result)
	}
	if err != nil {
		answer.Error = err.Error()
	}
	return json.NewEncoder(os.Stdout).Encode(answer)
}

func (s Survey) take() (survey.Result, error) {
	root, err := rootOf(s.Container)
	if err != nil {
		return survey.Result{}, err
	}
	return survey.Take(root, s.Request)
}

// MemoryEventsService prints the file memory.events of another container, whose pid namespace it shares. Its argument is as
// Survey.Container. It needs cgroup v2, with which a container sees its own control group as the root.
const MemoryEventsService = "print-memory-events"

func printMemoryEvents(_ context.Context, args []string, _ func(string)) error {
	if len(args) != 1 {
		return errors.New("expected the ID of a container as the only argument")
	}
	root, err := rootOf(args[0])
	if err != nil {
		return err
	}
	events, err := rootfs.ReadFile(root, "/sys/fs/cgroup/memory.events")
	if err == nil {
		_, err = os.Stdout.Write(events)
	}
	return err
}

// rootOf returns the root directory of a Survey.Container.
func rootOf(container string) (string, error) {
	if container == "" {
		return "/proc/1/root", nil
	}

	groups, _ := filepath.Glob("/proc/[0-9]*/cgroup") // the pattern is valid
	for _, name := range groups {
		if text, _ := os.ReadFile(name); strings.Contains(string(text), container) {
			return filepath.Dir(name) + "/root", nil
		}
	}
	return "", fmt.Errorf("no process is in a control group of the container %.12s", container)
}
