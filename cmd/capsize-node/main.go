// Command capsize-node is the helper program that runs on every native or container node. Like "capsize node", it runs one of a
// few services, but it is much smaller because it imports little of capsize. Package internal/runtimes/nodeprogram says when it is used.
package main

import "github.com/capsize-dev/capsize/internal/node/nodemain"

func main() { nodemain.Main() }
