// Package cassandra runs Apache Cassandra as a system under test, with up to three replicas of each key in each data center.
//
// A client's only coordinator is the server on its own node, so it has the view of that side of a partition. The coordinator also
// assigns the timestamps, so that the skew of its clock has the effect that the skew of an application's clock usually has.
//
// [Protocol] uses the same clients for rings that capsize has not configured.
package cassandra
