//go:build !linux

package bridge

import (
	"net"
	"os"
)

// Bridges run only on Linux. On other systems, the harness imports this package for its wire format.

var stopSignals = []os.Signal{os.Interrupt}

func setAckTimeout(*net.TCPConn) {}

func exitCode(state *os.ProcessState) int { return state.ExitCode() }
