package mongodb

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/capsize-dev/capsize/harness"
)

// defaults are the settings of a user's cluster that decide what its clients can lose, and for how long it is unavailable.
type defaults struct {
	server state
	// concerns is nil if the server does not reveal them.
	concerns *defaultConcerns
	// replicaSet has the vendor's defaults if the server does not reveal its own.
	replicaSet replicaSetConfig
}

// defaultConcerns is the response to getDefaultRWConcern. Before version 5.0, it has only what an operator has set.
type defaultConcerns struct {
	Write struct {
		W bson.RawValue // a number or a name
		J bool
	} `bson:"defaultWriteConcern"`
	Read struct {
		Level string
	} `bson:"defaultReadConcern"`
	WriteSource string `bson:"defaultWriteConcernSource"`
}

type replicaSetConfig struct {
	MajorityWaitsForJournal bool `bson:"writeConcernMajorityJournalDefault"`
	Settings                struct {
		ElectionTimeoutMillis int64 `bson:"electionTimeoutMillis"`
	}
}

const usualElectionTimeout = 10 * time.Second

func usualReplicaSet() (config replicaSetConfig) {
	config.MajorityWaitsForJournal = true
	config.Settings.ElectionTimeoutMillis = usualElectionTimeout.Milliseconds()
	return config
}

// defaults needs a server with data.
func (d driver) defaults(ctx context.Context, server state) (defaults, error) {
	found := defaults{server: server, replicaSet: usualReplicaSet()}
	if server.isStandalone() {
		return found, nil
	}

	var concerns defaultConcerns
	switch err := d.run(ctx, plain("getDefaultRWConcern"), &concerns); {
	case err == nil:
		found.concerns = &concerns
	case !hasCode(err, unauthorized):
		return found, err
	}
	if server.isRouter() {
		return found, nil
	}

	response := struct{ Config replicaSetConfig }{found.replicaSet}
	err := d.run(ctx, plain("replSetGetConfig"), &response)
	found.replicaSet = response.Config
	return found, ignore(err, unauthorized)
}

// w returns the value of w in the write concern.
func (c defaultConcerns) w() string {
	if name, isName := c.Write.W.StringValueOK(); isName {
		return name
	}
	if number, isNumber := c.Write.W.AsInt64OK(); isNumber {
		return fmt.Sprint(number)
	}
	return "1"
}

// promises returns nil for those of the family. It returns harness.Nothing if the vendor's own default for this topology and version is
// w:1, but not if an operator has chosen that.
func (d defaults) promises() []harness.Guarantee {
	isWeak := d.server.isStandalone() || len(d.server.Arbiters) > 0
	if d.concerns != nil {
		isWeak = d.concerns.WriteSource != "global" && d.concerns.w() != "majority"
	}
	if isWeak {
		return []harness.Guarantee{harness.Nothing}
	}
	return nil
}

// failover is only the time for a restart if no other member can take over.
func (d defaults) failover() time.Duration {
	if !d.server.isRouter() && len(d.server.members()) <= 1 {
		return quickCatchUp
	}
	return time.Duration(d.replicaSet.Settings.ElectionTimeoutMillis)*time.Millisecond + usualCatchUp
}

// describe returns a note for the report.
func (d defaults) describe() string {
	switch {
	case d.server.isStandalone():
		return "a standalone server acknowledges a write before it is in the journal, unless the client sets j:true"
	case d.concerns == nil:
		return "the default write concern is unknown, because the login may not read it"
	}

	text := "the clients inherit the write concern w:" + d.concerns.w()
	switch {
	case d.concerns.Write.J:
		text += ", j:true,"
	case d.promises() != nil && len(d.server.Arbiters) > 0:
		text += ", which is the default with an arbiter,"
	}
	text += " and the read concern " + cmp.Or(d.concerns.Read.Level, "local")
	if !d.replicaSet.MajorityWaitsForJournal {
		text += "; writeConcernMajorityJournalDefault is false"
	}
	return text
}
