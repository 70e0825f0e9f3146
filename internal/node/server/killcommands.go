package server

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// KillCommandsService kills the processes in its pid namespace that have [CommandVariable].
const KillCommandsService = "kill-commands"

// CommandVariable marks the processes of a command in a container, because the engine cannot kill what it has executed.
const CommandVariable = "CAPSIZE_COMMAND"

// killCommands repeats its search, because a process may start another one before it is killed.
func killCommands(ctx context.Context, _ []string, _ func(string)) error {
	for marked := markedProcesses(); len(marked) > 0 && ctx.Err() == nil; marked = markedProcesses() {
		for _, pid := range marked {
			process, _ := os.FindProcess(pid) // it never fails on Linux
			if err := process.Kill(); err != nil && !errors.Is(err, os.ErrProcessDone) {
				return err
			}
		}
	}
	return ctx.Err()
}

func markedProcesses() (pids []int) {
	files, _ := filepath.Glob("/proc/[0-9]*/environ") // the pattern is valid
	for _, file := range files {
		environment, _ := os.ReadFile(file) // the process may have exited
		if slices.Contains(strings.Split(string(environment), "\x00"), CommandVariable+"=1") {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			pids = append(pids, pid)
		}
	}
	return pids
}
