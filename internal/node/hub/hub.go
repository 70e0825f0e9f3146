// Package hub contains the code that runs inside the namespaces of package native.
//
// The hub is the first process in those namespaces. Its network has a bridge that connects all nodes, and no link to the outside.
// The hub opens connections to the nodes on behalf of the harness, and passes the sockets to the harness. When the harness exits for
// any reason, the hub exits too, and the kernel removes every remaining process, network interface and mount.
//
// The first process on each node sets up the node's network and file system, and then becomes the node's agent. A node can read the
// host's directories but cannot modify them. The [Hidden] directories are not shared with the host, except for files that the harness
// lists explicitly. The host's Unix sockets are masked. Only /data, /tmp and /dev/shm are writable.
//
// The programs of a node that runs an image have that as their root directory instead: see [ImageSite].
//
// This package is compiled into cmd/capsize-node, so it imports only small packages of capsize.
package hub

import (
	"cmp"
	"net/netip"
	"path"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/node/server"
)

// The services of this package. The secret comes on the standard input: anyone can read arguments.
const (
	Service     = "native-hub"
	nodeService = "native-node"
	initService = "native-init"
)

// Program is what the program of this package calls itself, and what ps shows.
const Program = "capsize-node"

// Ready is the line that the hub prints for each node whose agent serves.
const Ready = "ready"

// AgentPort is where the agent of each node listens.
const AgentPort = 7070

// Data is the folder of a node's disk.
const Data = "/data"

// The other directories that a node can write to. They share their space. A power loss empties only SharedMemory.
const (
	Tmp          = "/tmp"
	SharedMemory = server.SharedMemory
)

// Hidden are the folders that a node does not share with the machine.
var Hidden = []string{Data, "/dev", "/home", "/proc", "/root", "/run", Tmp}

// The directories in which the agent has a node's image, and the disks of a project's nodes.
const (
	imageDir = "/.image"
	disksDir = "/.disks"
)

// ImageSite is where the agent of a node mounts its image.
var ImageSite = rootfs.Site{Dir: imageDir, Temp: Tmp, HostRoot: "/.host"}

// OnPlainDisk returns where an agent has a store that no fault reaches.
func OnPlainDisk(name string) string { return path.Join(disksDir, project.PlainDisk, name) }

// The variables of a program that its first process takes for itself.
const (
	ImageDirVariable  = "CAPSIZE_IMAGE_DIR"  // the working directory of a program that runs in the node's image
	OpenStdinVariable = "CAPSIZE_OPEN_STDIN" // if it is set, the standard input never ends
)

// Network has the addresses of a cluster that does not choose them. It is a network of its own, so clusters cannot collide.
var Network = netip.MustParsePrefix("10.77.0.0/16")

// Gateway is the address in [Network] from which clients connect.
var Gateway = netip.MustParseAddr("10.77.255.254")

// Address returns the address of the node with this index.
func Address(index int) netip.Addr {
	address := Network.Addr()
	for range index + 1 {
		address = address.Next()
	}
	return address
}

// Cluster describes the nodes of a cluster.
type Cluster struct {
	Nodes []Node `json:"nodes"`
	// Files are the files and folders that nodes see although their folder is hidden: the path on the machine, by that in the nodes.
	Files       map[string]string `json:"files"`
	Sockets     []string          `json:"sockets"`      // the paths at which programs of the machine listen
	DiskLimit   int64             `json:"disk_limit"`   // of each node in bytes; 0 means no limit
	TmpLimit    int64             `json:"tmp_limit"`    // the same for Tmp and SharedMemory together
	DisksForget bool              `json:"disks_forget"` // what was not synced, when they are told to
	Token       string            `json:"token"`        // of the agents

	// Network and Gateway replace the variables of those names, if they are valid.
	Network netip.Prefix `json:"network"`
	Gateway netip.Addr   `json:"gateway"`
	// IsProject lets each node mount stores on the disks of the others. The hub then needs a mount namespace of its own.
	IsProject bool `json:"is_project"`
}

func (c Cluster) network() netip.Prefix { return cmp.Or(c.Network, Network) }

// Node describes a node.
type Node struct {
	Name      string     `json:"name"`
	Address   netip.Addr `json:"address"`
	Hostname  string     `json:"hostname"` // "" means Name
	RunsImage bool       `json:"runs_image"`
	// SharedMemory is the size of that directory in bytes. With 0, it shares the space of Tmp.
	SharedMemory int64 `json:"shared_memory"`
}
