// Package runtimes is the directory of what gives real nodes their programs and their hosts. It has no code of its own.
//
// Before a run, a target gets what its nodes execute:
//
//   - gobuild compiles a server that is given as a Go package, and nodeprogram provides cmd/capsize-node.
//   - imagename resolves the name of an image. For containers, engine finds Docker and images pulls or builds there.
//     For the other runtimes, imagecache unpacks the image and inimage applies its configuration.
//
// Package targets/nodes then starts the cluster on a host: native (Linux namespaces), targets/containers (Docker) or
// internal/simulation/lockstep.
//
// During the run, faults reach a node through the interface in injector. On a real node, agent sends them to
// internal/node/server.
package runtimes
