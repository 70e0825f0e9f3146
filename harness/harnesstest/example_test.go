package harnesstest_test

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/raft"
	"github.com/capsize-dev/capsize/workloads"
)

// Two runs of raft with five simulated nodes and ten clients, whose majority is cut in two after a second. The second
// target has a planted bug. In your own tests, pass the same [harness.Test] to [Run]: inside a testing/synctest bubble
// it takes no time.
func Example() {
	out, err := os.MkdirTemp("", "capsize")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer func() { _ = os.RemoveAll(out) }()
	for _, target := range raft.Targets() {
		if target.Name() != "raft" && target.Name() != "raft/local-reads" {
			continue
		}
		results, err := harness.Run(context.Background(), harness.Test{
			Target:    target,
			Runtime:   harness.VirtualRuntime,
			Workload:  workloads.Register(),
			Nemesis:   []harness.Nemesis{nemesis.Every(2*time.Second, nemesis.Partition(nemesis.Majority))},
			Rate:      200,
			TimeLimit: 3 * time.Second,
			Out:       out,
		})
		if err != nil {
			fmt.Println(err)
			return
		}
		fmt.Printf("%s is %s\n", results.Target, results.Verdict)
	}
	// Output:
	// raft is valid
	// raft/local-reads is invalid
}
