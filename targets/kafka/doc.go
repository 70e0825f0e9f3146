// Package kafka runs Apache Kafka as a system under test. Each key is a topic with one partition, whose replicas are on the first three
// nodes. The first node is its preferred leader.
//
// A client runs beside a node. It gets its metadata from that node's broker, and reaches the other brokers through the node's router, so
// it has the view of its side of a partition.
//
// franz-go's producer and consumer retry, reset offsets and recover from truncation, which would hide what the brokers did. The clients
// therefore send single requests, except in the settings that test the producer, and in transactions.
//
// The leader that faults select is that of the first topic, and need not be the active controller.
//
// [Protocol] uses the same clients for brokers that capsize has not configured.
package kafka
