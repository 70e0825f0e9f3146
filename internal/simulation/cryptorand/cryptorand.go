// Package cryptorand makes crypto/rand follow the seed in a process that simulates a built server. The clients of real datastores
// use it for names and nonces, which end up in messages.
//
// Some clients, such as the one of NATS, draw while their package is initialized. Go initializes the packages whose imports are ready
// in the order of their paths, so this package must import nothing that crypto/rand does not import itself.
package cryptorand

import (
	"crypto/rand"
	"syscall"
	_ "unsafe" // for linkname
)

// ServersVariable is in the environment of a process that simulates built servers, and describes them.
const ServersVariable = "CAPSIZE_VIRTUAL_SERVERS"

func init() {
	if _, simulates := syscall.Getenv(ServersVariable); simulates {
		rand.Reader = seeded{}
	}
}

//go:linkname runtimeRand runtime.rand
func runtimeRand() uint64

// seeded reads from the runtime's generator, which the parent process has seeded.
type seeded struct{}

func (seeded) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = byte(runtimeRand())
	}
	return len(p), nil
}
