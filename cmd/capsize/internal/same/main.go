// Command same shows whether two builds of capsize give the same verdicts and reports. The script .ci/same builds and runs it.
//
//	same describe OUT DIR...    checks the records below each DIR, and writes what users can see of them to OUT
//	same execute OUT CAPSIZE    runs commands and simulations with the executable CAPSIZE, and writes their outcomes to OUT
//	same compare OLD NEW        summarizes the differences between two such directories, and exits with 1 if there are any
//
// The same source is built against both versions of capsize, so it may use only the public names of the latest release.
package main

import (
	"fmt"
	"os"
)

const (
	exitDifferent = 1
	exitFailed    = 2
)

func main() {
	args := os.Args[1:]
	switch {
	case len(args) >= 3 && args[0] == "describe":
		exitOnError(describeAll(args[1], args[2:]))
	case len(args) == 3 && args[0] == "execute":
		exitOnError(executeAll(args[1], args[2]))
	case len(args) == 3 && args[0] == "compare":
		found, err := compare(args[1], args[2])
		exitOnError(err)
		found.print(os.Stdout)
		if len(found.casesByKind) > 0 {
			os.Exit(exitDifferent)
		}
	default:
		fmt.Fprintln(os.Stderr, "usage: same describe OUT DIR... | same execute OUT CAPSIZE | same compare OLD NEW")
		os.Exit(exitFailed)
	}
}

func exitOnError(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "same:", err)
		os.Exit(exitFailed)
	}
}
