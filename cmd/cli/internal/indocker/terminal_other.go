//go:build !unix

package indocker

import "os"

func notifyResize(chan<- os.Signal) {}

func isForeground() bool { return true }
