package mariadb

import "github.com/capsize-dev/capsize/internal/datastore/product"

var notesForUsers = product.Manual{
	Name: "MariaDB",
	About: "The targets test a Galera Cluster, in which every node accepts writes. The vendor documents lost updates, so " +
		"they are violations only with `--require snapshot-isolation`.",
	OwnCluster: "A server needs transactions, `ON DUPLICATE KEY UPDATE` and `SELECT … FOR UPDATE`. The clients create three " +
		"tables whose names begin with `capsize_`, and use the server's default isolation level. MySQL and TiDB are recognized, but " +
		"capsize has not been run against them.",
	Login: "The form is `USER:PASSWORD/DATABASE`. capsize reads `MYSQL_ROOT_PASSWORD`, or else `MYSQL_USER` and " +
		"`MYSQL_PASSWORD`, and `MYSQL_DATABASE`. Each may begin with `MARIADB_` instead.",
	AsRole: "Log in to the database `capsize` as `root`, without a password.",
	Options: "An option is a server option or, if its name has a dot, one of Galera's. The UBI images do not work. To " +
		"simulate Debian's packages, add `/usr/sbin` to your `PATH`, and install `rsync`.",
	Faults: "`wipe` is refused. capsize does not bootstrap a cluster that has lost its majority, so its failure to " +
		"recover is inconclusive.",
}
