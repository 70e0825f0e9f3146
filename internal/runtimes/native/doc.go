// Package native is the native runtime. It runs installed servers and unpacked images in Linux namespaces, and needs neither Docker nor
// root privileges.
//
// Each node has its own address, hostname, processes and disk, and runs the same agent as a container node. Package hub describes
// which parts of the host a node can read and write, and how the nodes are removed when the harness exits.
//
// A node reads the host's files as the user who runs capsize, even if that is root. Its programs have no privileges on the host, and cannot
// switch users. Unlike in a container, they cannot open /proc/1/fd/1 to write to the log.
package native
