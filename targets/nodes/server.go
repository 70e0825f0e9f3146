package nodes

import "slices"

// WithServer returns the Spec with a server, the first of its processes, that runs a built executable. The path "" changes nothing.
// An upgraded node keeps the executable of its own version.
func (s Spec) WithServer(path string) Spec {
	if path == "" {
		return s
	}

	processes := s.Processes
	s.Processes = func(m Member) []Process {
		all := slices.Clone(processes(m))
		if !m.Upgraded {
			all[0].Executable = path
		}
		return all
	}
	return s
}

// Server returns the first process of the node, as it first started.
func (n *Node) Server() Process { return n.cluster.spec.Processes(n.Member())[0] }
