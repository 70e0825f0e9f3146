package kafka

import "github.com/capsize-dev/capsize/internal/datastore/product"

var notesForUsers = product.Manual{
	Name: "Kafka",
	About: "The targets run three nodes in KRaft mode, each a broker and a controller. Each key is a topic with one " +
		"partition, and `leader` selects the leader of the first topic. Consumers read with `read_committed`.",
	OwnCluster: "Clients connect to every broker, preferably on port 9092; `port` chooses another listener. Their topics get " +
		"up to three replicas, and producers use `acks=all`. To test your internal topics too, use `--workload consumer-group`. " +
		"Redpanda is recognized, but capsize has not been run against it, nor against a JVM for musl, which `apache/kafka` has.",
	Login: "The form is `USER:PASSWORD`, for SASL with PLAIN or SCRAM. capsize reads the brokers' JAAS configuration, or " +
		"Bitnami's `KAFKA_CLIENT_USERS`. The files of `tls` must be PEM.",
	AsRole: "Connect to port 9092 without a login, and create your topics.",
	Options: "`@VERSION` is a tag of `apache/kafka`, from 3.7.0. An option is a key of `server.properties`, or a feature " +
		"level such as `transaction.version`. To simulate an installed release, put its `bin` directory in your `PATH`.",
	Faults: "By default, Kafka does not fsync, so a power loss of all nodes loses records and causes exit code 6. That is " +
		"a violation if a replica that was in sync stayed up, or with `log.flush.interval.messages=1`. `wipe` is refused, and " +
		"`clock` is inconclusive outside simulation.",
}
