package mongodb

import "github.com/capsize-dev/capsize/internal/datastore/product"

var notesForUsers = product.Manual{
	Name: "MongoDB",
	About: "The targets run a replica set of three members, and each key is one document. In `/causal`, `/linearizable` and " +
		"`/driver`, transactions use the read concern `snapshot`, which permits write skew.",
	OwnCluster: "The clients send no concerns, so the run tests the cluster's defaults. With the default read concern, a " +
		"partition usually causes dirty reads and exit code 6. A sharded cluster is tested through every `mongos`. A standalone " +
		"server, version 4.4, and a replica set whose arbiter makes `w:1` the default promise nothing. The project must initiate " +
		"its replica sets, or the plan's `formed` must. On Linux 6.19 or later, the official image may need " +
		"`GLIBC_TUNABLES=glibc.pthread.rseq=1`.",
	Login: "The form is `USER:PASSWORD/DATABASE`, by default in `admin`. capsize reads `MONGO_INITDB_ROOT_USERNAME` and " +
		"its password, or their counterparts in other images.",
	AsRole: "Connect to port 27017 without a login. The replica set has the name `capsize`.",
	Options: "`@VERSION` is a tag of `mongo`, from 4.4.2. An option is a key of `mongod.conf` or of the replica set's " +
		"configuration, such as `settings.electionTimeoutMillis`.",
}
