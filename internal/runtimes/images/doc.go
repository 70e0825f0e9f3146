// Package images provides the Docker images that a run needs. There are four kinds:
//
//   - The sandbox image ([Sandbox]) contains the node program, which runs the agent on every node. Package
//     internal/runtimes/nodeprogram says where that program comes from.
//   - The image of the running program ([Self]) is for servers that are compiled into capsize. It includes the host's shared libraries
//     that the program needs.
//   - Public images are published by each datastore's project. [Resolve] finds a target's image and pulls it if necessary.
//   - A stand-in replaces a public image that is not available locally. For example, capsize-standin/redis replaces redis:7.4.11.
//     The script .ci/images builds stand-ins for tests on machines that cannot reach a registry. A stand-in contains the real server,
//     but possibly a different version, so reports state when a stand-in was used.
//
// This package removes only images that it built itself, and only when they are more than a day old.
package images
