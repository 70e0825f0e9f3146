package rabbitmq

import "github.com/capsize-dev/capsize/internal/datastore/product"

var notesForUsers = product.Manual{
	Name: "RabbitMQ",
	About: "The target tests quorum queues. Each queue is a Raft group of its own, so the cluster has no single leader. " +
		"An enqueue waits for the publisher confirm, and a dequeue acknowledges automatically. During a partition, a new queue " +
		"waits about 7 s for the isolated node, unless you set `precreate`.",
	OwnCluster: "A server needs AMQP 0-9-1 with quorum queues and publisher confirms. The failover time follows from " +
		"`net_ticktime`.",
	Login: "The form is `USER:PASSWORD/VHOST`. capsize reads the variables `RABBITMQ_DEFAULT_…` or `rabbitmq.conf`, but " +
		"not a file of definitions.",
	AsRole: "Log in as `guest`, with the password `guest`.",
	Options: "An option is a key of `rabbitmq.conf`. To simulate Debian's package, put `/usr/lib/rabbitmq/bin` first in " +
		"your `PATH`.",
	Faults: "`wipe` is refused, and `clock` is inconclusive outside simulation.",
}
