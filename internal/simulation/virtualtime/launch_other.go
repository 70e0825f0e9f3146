//go:build !linux

package virtualtime

import (
	"errors"
	"os"
	"os/exec"
)

func launch(*exec.Cmd, uint64, bool, func(*os.Process)) (int, error) { return 0, ErrNoTrace }

func alignHeap() {}

func isolate(*exec.Cmd) {}

func explainStart(_ *exec.Cmd, err error) error { return err }

func keepFilesFromNodes() {}

func openCache() (*os.File, error) { return nil, errors.ErrUnsupported }

func reserveProcessor() (variables []string, release func()) { return nil, func() {} }

func useReservedProcessor() {}

func releaseThread() {}
