package quorum_test

import (
	"flag"
	"fmt"
	"testing"

	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// TestMain puts the whole package in the system tier, so that the tests stay exactly as the manual quotes them.
func TestMain(m *testing.M) {
	flag.Parse()
	if !testtier.IsSystem() && !virtualtime.IsChild() {
		fmt.Println("skipping all tests: they simulate many seeds; set CAPSIZE_TEST_SYSTEM=1 to run them")
		return
	}
	m.Run()
}
