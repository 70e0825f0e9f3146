package quorum_test

import (
	"flag"
	"fmt"
	"testing"
)

// TestMain handles -short for the whole package, so that the tests stay exactly as the manual quotes them.
func TestMain(m *testing.M) {
	flag.Parse()
	if testing.Short() {
		fmt.Println("skipping all tests: each of them simulates many seeds")
		return
	}
	m.Run()
}
