// This file stops a check before it exhausts the available memory. Without a limit, the kernel or the Go runtime
// would kill the process without a useful message.

package pool

import (
	"errors"
	"fmt"
	"os"
	"runtime/metrics"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/memory"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// ErrOutOfMemory means that a check was abandoned for lack of memory, so its verdict is unknown.
var ErrOutOfMemory = errors.New("not enough memory to check this history")

const memoryPollInterval = 10 * time.Millisecond

// DefaultMemory returns a limit for [Run], in bytes. It leaves a fifth of the free memory as headroom for allocations between
// two polls.
func DefaultMemory() int64 {
	return usedMemory() + FreeMemory()/5*4
}

// WithinMemory calls check and returns its error. If the process uses more than limit bytes before check returns, Run returns an
// error that wraps [ErrExceeded]. In that case check is still running, so the caller must exit.
func WithinMemory(limit int64, check func() error) error {
	done := make(chan error, 1)
	go func() { done <- check() }()

	ticker := time.NewTicker(memoryPollInterval)
	defer ticker.Stop()
	for {
		select {
		case err := <-done:
			return err
		case <-ticker.C:
			if usedMemory() > limit {
				return advice.Error{
					Err: fmt.Errorf("%w: the check needs more than %s", ErrOutOfMemory, prose.Size(limit)),
					Do:  "check the history on a host or in a container with more memory",
				}
			}
		}
	}
}

// FreeMemory returns how many more bytes this process and its children can use, or a very large number if that is unknown. It
// respects cgroup limits and ulimit -v.
func FreeMemory() int64 {
	return min(memory.Read().Available, freeAddressSpace())
}

// freeAddressSpace returns how many bytes remain under ulimit -v, or [memory.Unknown] if there is no such limit.
func freeAddressSpace() int64 {
	limits, err := os.ReadFile("/proc/self/limits")
	if err != nil {
		return memory.Unknown
	}
	limit, ok := memory.Field(limits, "Max address space")
	if !ok {
		return memory.Unknown // the value is "unlimited"
	}

	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return memory.Unknown
	}
	usedKB, ok := memory.Field(status, "VmSize:")
	if !ok {
		return memory.Unknown
	}
	return limit - usedKB<<10
}

// usedMemory returns how many bytes the Go runtime currently holds from the operating system.
func usedMemory() int64 {
	samples := []metrics.Sample{
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
	}
	metrics.Read(samples)
	return int64(samples[0].Value.Uint64() - samples[1].Value.Uint64())
}
