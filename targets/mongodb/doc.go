// Package mongodb runs a MongoDB replica set as a system under test. Each key is one document, and the first node is the first primary.
//
// The clients beside a node share one driver, as the threads of an application do. It discovers the replica set as usual, but reaches the
// members through that node's router, so it has the view of its side of a partition. A direct connection would not do, because the driver
// then lets a secondary serve the reads that require the primary.
//
// [Protocol] uses the same clients for replica sets, sharded clusters and standalone servers that capsize has not configured.
package mongodb
