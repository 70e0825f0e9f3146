package etcd

import "github.com/capsize-dev/capsize/internal/datastore/product"

var notesForUsers = product.Manual{
	Name: "etcd",
	About: "etcd is a key-value store that replicates with Raft. Its default is its safest setting, and " +
		"`etcd/serializable` shows stale reads in a partition. A log is a key prefix, and a subscription is a watch. A lock is a " +
		"key with a lease, whose token is the revision.",
	OwnCluster: "A server needs `Range`, `Put`, `DeleteRange`, `Txn`, and the services `Lease` and `Watch`. One that only " +
		"imitates etcd promises nothing. The failover time follows from `--election-timeout`.",
	Login: "The form is `USER:PASSWORD`. capsize reads root's password from `ETCD_ROOT_PASSWORD`.",
	Options: "capsize can build etcd from its Go module, from version 3.5 on. Select 3.5 with `@VERSION` and not with " +
		"`--image`, because its flags differ. An option is a flag of the server. With `auto-compaction-retention`, also set the " +
		"plan's `retention`.",
	Faults: "`wipe` is refused, because a member cannot rejoin with an empty disk. Use `leave` instead.",
}
