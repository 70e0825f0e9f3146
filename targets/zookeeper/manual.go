package zookeeper

import "github.com/capsize-dev/capsize/internal/datastore/product"

var notesForUsers = product.Manual{
	Name: "ZooKeeper",
	About: "ZooKeeper orders all writes, but each node serves reads from its own state. A client always reconnects to " +
		"the same node. A lock is one ephemeral znode, whose token is the zxid.",
	OwnCluster: "A server needs versioned writes and `sync`, which the client calls before each read. The failover time " +
		"follows from `tickTime` and `syncLimit`.",
	Login: "The form is `USER:PASSWORD/CHROOT`, in the digest scheme; SASL is not supported. capsize reads " +
		"`ZOO_CLIENT_USER` and `ZOO_CLIENT_PASSWORD`.",
	Options: "An option is a key of `zoo.cfg`, and ZooKeeper ignores a misspelled one. `lease` needs a session timeout of " +
		"4,500 ms to be allowed. To use Debian's package instead of the image, add `/usr/share/zookeeper/bin` to your `PATH`.",
}
