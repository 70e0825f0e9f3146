package hub

// File is a file of a node.
type File struct {
	Path    string
	Content string
}

// hostsFile is the only one of [NameFiles] that a node cannot do without.
const hostsFile = "/etc/hosts"

// NameFiles returns the files from which programs learn the names of their node, the other nodes and their user. Native and
// simulated nodes have the same ones. The order is fixed, so that a simulated node's inode numbers are too.
func NameFiles(self string, all []Node) []File {
	hosts := "127.0.0.1 localhost\n"
	for _, n := range all {
		hosts += n.Address.String() + " " + n.Name + "\n"
	}
	return []File{
		{hostsFile, hosts},
		{"/etc/hostname", self + "\n"},
		{"/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n"},
		{"/etc/resolv.conf", ""},
		{"/etc/passwd", "node:x:1000:1000::" + Data + ":/bin/sh\n"},
		{"/etc/group", "node:x:1000:\n"},
	}
}
