// This program uses capsize as a library. It runs Redis in the runtime that its argument names, and prints the progress.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/redis"
	"github.com/capsize-dev/capsize/workloads"
)

// target hides the optional interfaces, such as harness.Builder, which a user's target need not have.
type target struct {
	harness.Target
	harness.Describer
}

func main() {
	runtime := os.Args[1]
	if runtime != harness.NativeRuntime {
		local.Main(nil)
	}
	server := redis.Targets()[0]
	results, err := harness.Run(context.Background(), harness.Test{
		Target: target{server, server.(harness.Describer)}, Workload: workloads.Register(),
		Runtime: runtime, Nodes: 1, TimeLimit: time.Second, Rate: 200, Out: "runs",
		Watch: func(s harness.Status) { fmt.Printf("%s: %s\n", s.Phase, s.PhaseDetail) },
	})
	if err != nil || results.Ops.OK == 0 {
		fmt.Println(results.Reason, err)
		os.Exit(1)
	}
}
