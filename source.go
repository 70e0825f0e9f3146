package capsize

import (
	"embed"
	"io/fs"
)

// Only a package at the module's root can embed go.mod. A test compares the patterns with the imports of cmd/capsize-node.
//
//go:embed go.mod go.sum
//go:embed cmd/capsize-node/*.go
//go:embed internal/contract/disconnect/*.go
//go:embed internal/contract/diskcopy/*.go
//go:embed internal/contract/exemption/*.go
//go:embed internal/contract/project/*.go
//go:embed internal/node/bridge/*.go
//go:embed internal/node/childcrash/*.go
//go:embed internal/node/clock/*.go internal/node/clock/*.s
//go:embed internal/node/damage/*.go
//go:embed internal/node/disk/*.go
//go:embed internal/node/hub/*.go
//go:embed internal/node/nodemain/*.go
//go:embed internal/node/resolver/*.go
//go:embed internal/node/rootfs/*.go
//go:embed internal/node/router/*.go
//go:embed internal/node/server/*.go
//go:embed internal/node/spawner/*.go
//go:embed internal/node/survey/*.go
//go:embed internal/text/nodelog/*.go
var nodeSource embed.FS

//go:embed targets/program/examples/application targets/program/examples/compose targets/program/examples/tests
//go:embed targets/program/examples/relay targets/program/examples/kv targets/program/examples/journal targets/program/examples/maelstrom
//go:embed cmd/cli/testdata/own
var examples embed.FS

// Examples returns the projects that the guides use, by their names. It is exported only for capsize init, and its files may change in
// any release.
func Examples() map[string]fs.FS {
	const dir = "targets/program/examples"
	projects := map[string]fs.FS{}
	entries, _ := examples.ReadDir(dir) // the paths are embedded, so they are valid
	for _, entry := range entries {
		projects[entry.Name()], _ = fs.Sub(examples, dir+"/"+entry.Name())
	}
	projects["scoreboard"], _ = fs.Sub(examples, "cmd/cli/testdata/own")
	return projects
}

// NodeSource returns the part of this module from which the runtimes build cmd/capsize-node. It is exported only for them, and its
// files may change in any release.
func NodeSource() fs.FS { return nodeSource }
