package nats

import "github.com/capsize-dev/capsize/internal/datastore/product"

var notesForUsers = product.Manual{
	Name: "NATS",
	About: "The `nats-kv` targets test a key-value bucket of JetStream, and the `nats-stream` targets test queues and " +
		"logs. The stream has a replica on each node, up to five. A lock is a key with a TTL, whose token is the revision.",
	OwnCluster: "A server needs JetStream. The clients use the bucket `capsize`, which is the stream `KV_capsize`.",
	Login: "The form is `USER:PASSWORD` or `:TOKEN`; NKeys and JWTs are not supported. capsize looks in the server's " +
		"flags, its configuration file and Bitnami's variables.",
	Options: "capsize can build NATS from its Go module. An option is a configuration key such as " +
		"`jetstream.sync_interval`, or `stream.` followed by a field of the stream. Messages that an option such as " +
		"`stream.max_msgs` discards are reported as lost.",
	Faults: "NATS documents that a power loss can lose the last two minutes of writes, unless `sync_interval` is " +
		"`always`. The default faults begin with one, after which the replicas can diverge. To test without it, use `--nemesis " +
		"partition:leader,pause,kill`.",
}
