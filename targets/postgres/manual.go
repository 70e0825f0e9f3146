package postgres

import "github.com/capsize-dev/capsize/internal/datastore/product"

var notesForUsers = product.Manual{
	Name: "PostgreSQL",
	About: "The targets test one server at each isolation level, a primary with standbys, and a cluster that Patroni " +
		"fails over. Transactions are serializable unless the setting names another level. A lock is an advisory lock with " +
		"`idle_session_timeout`.",
	OwnCluster: "A server needs serializable transactions and `ON CONFLICT`. The clients create three tables whose names " +
		"begin with `capsize_`. The failover time follows from the timeouts of Patroni or repmgr; if your entrypoint writes other " +
		"values, set `failover`. CockroachDB and YugabyteDB are recognized, but capsize has not been run against them.",
	Login: "The form is `USER:PASSWORD/DATABASE`. capsize reads `POSTGRES_USER`, `POSTGRES_PASSWORD` and `POSTGRES_DB`, " +
		"or their equivalents for Bitnami and Patroni.",
	AsRole: "Log in to the database `postgres` as the user `postgres`, without a password. Only the primary accepts " +
		"writes. Patroni's API is on port 8008.",
	Options: "An option is a parameter, or a key of Patroni's dynamic configuration. capsize builds Patroni's image " +
		"itself, only for version 17. To use Debian's packages instead of an image, add `/usr/lib/postgresql/*/bin` to your `PATH`.",
	Faults: "`wipe` is refused, and `stop` sends SIGINT to a server without Patroni.",
}
