package virtual

import (
	"net"
	"slices"
	"strconv"
)

// firstNamedPort is the number of the first port that has a name instead of a number. It is beyond the range of real ports.
const firstNamedPort = 1 << 16

// splitAddress splits an address such as n1:80. A port may also be any name, such as n1:raft.
func (c *Cluster) splitAddress(address string) (host string, port int, err error) {
	host, name, err := net.SplitHostPort(address)
	if err != nil {
		return "", 0, err
	}
	if port, err := strconv.Atoi(name); err == nil {
		return host, port, nil
	}

	defer c.lock()()
	if !slices.Contains(c.portNames, name) {
		c.portNames = append(c.portNames, name)
	}
	return host, firstNamedPort + slices.Index(c.portNames, name), nil
}
