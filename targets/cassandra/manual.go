package cassandra

import "github.com/capsize-dev/capsize/internal/datastore/product"

var notesForUsers = product.Manual{
	Name: "Cassandra",
	About: "The targets run a ring of three nodes, each with a replica of every key. Only the serial settings have " +
		"compare-and-set, and `QUORUM` is not linearizable. capsize repairs the table before the final reads, so `converges` means " +
		"that the replicas agree after a repair at the latest.",
	OwnCluster: "capsize creates the keyspace `capsize` with up to three replicas in each data center. A workload with " +
		"compare-and-set uses lightweight transactions, and the others use `QUORUM`. ScyllaDB and Bitnami's image are recognized, " +
		"but capsize has not been run against them.",
	Login: "The form is `USER:PASSWORD/KEYSPACE`; name a keyspace to test its replication. capsize reads the variables " +
		"of Bitnami's image, or else tries the default superuser.",
	AsRole: "Connect to port 9042 without a login, and create your keyspace. The data center has the name `datacenter1`.",
	Options: "`@VERSION` is a tag of `cassandra`, from 4.1. An option is a key of `cassandra.yaml`, or `table.` followed " +
		"by a property of the tested table. The nodes have no JMX, so `nodetool` does not work.",
	Faults: "With `commitlog_sync: periodic`, a power loss and even a kill can lose acknowledged writes, as the vendor " +
		"documents. Clock skew loses writes, because the highest timestamp wins. `move` is refused.",
}
