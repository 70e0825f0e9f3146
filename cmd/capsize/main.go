// Command capsize tests whether a distributed system keeps its consistency guarantees when nodes and networks fail.
// Package cli implements the commands; run "capsize --help" to list them.
package main

import (
	"context"
	"os"

	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/workloads"
)

func main() {
	catalogue := cli.Catalogue{
		Targets: targets.All(), Workloads: workloads.All(), Faults: nemesis.All(), Models: workloads.Models(),
	}
	os.Exit(cli.Main(context.Background(), catalogue, os.Args[1:]))
}
