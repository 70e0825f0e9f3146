package mongodb

import (
	"fmt"

	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readconcern"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"
	"go.mongodb.org/mongo-driver/v2/mongo/writeconcern"
)

// style says how a client reads and writes. The zero value reads from the primary, never retries, and leaves the rest to the cluster.
type style struct {
	write    *writeconcern.WriteConcern
	read     *readconcern.ReadConcern // if it is set, transactions read a snapshot
	isCausal bool                     // the session is causally consistent, and reads from the member on the client's node
	retries  bool
}

// apply adds the style to the options of the driver beside a node.
func (s style) apply(chosen *options.ClientOptions, node string) *options.ClientOptions {
	chosen.SetWriteConcern(s.write).SetReadConcern(s.read).SetRetryWrites(s.retries).SetRetryReads(s.retries)
	if s.isCausal {
		chosen.SetReadPreference(readpref.Nearest(readpref.WithTags(nodeTag, node)))
	}
	return chosen
}

func (s style) transaction() *options.TransactionOptionsBuilder {
	chosen := options.Transaction().SetReadPreference(readpref.Primary())
	if s.read != nil {
		chosen.SetReadConcern(readconcern.Snapshot())
	}
	return chosen
}

// connectionOptions returns the style in the terms of a connection string.
func (s style) connectionOptions() []string {
	var lines []string
	if s.write != nil {
		lines = append(lines, fmt.Sprint("w=", s.write.W))
	}
	if s.read != nil {
		lines = append(lines, "readConcernLevel="+s.read.Level, "in transactions, the read concern snapshot")
	}
	if s.isCausal {
		lines = append(lines, "readPreference=nearest", "a session with causalConsistency: true")
	}
	return append(lines, fmt.Sprint("retryWrites=", s.retries), fmt.Sprint("retryReads=", s.retries))
}
