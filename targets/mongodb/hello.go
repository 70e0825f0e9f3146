package mongodb

import (
	"context"
	"errors"
	"slices"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
)

// state is a server's response to the command hello, which needs no login. Its addresses are those in the replica set's configuration.
type state struct {
	Message     string    `bson:"msg"`
	LocalTime   time.Time `bson:"localTime"`
	IsWritable  bool      `bson:"isWritablePrimary"`
	AwaitsSetup bool      `bson:"isreplicaset"` // it was started for a replica set, but has no configuration that lists it

	Set         string   `bson:"setName"`
	Address     string   `bson:"me"`
	Primary     string   `bson:"primary"`
	Electable   []string `bson:"hosts"`
	Passives    []string `bson:"passives"`
	Arbiters    []string `bson:"arbiters"`
	IsSecondary bool     `bson:"secondary"`
	IsArbiter   bool     `bson:"arbiterOnly"`
	IsHidden    bool     `bson:"hidden"`
	LastWrite   struct {
		Applied   position `bson:"opTime"`
		Committed position `bson:"majorityOpTime"`
	} `bson:"lastWrite"`
}

// position is a place in the oplog.
type position struct {
	Timestamp bson.Timestamp `bson:"ts"`
}

func (d driver) hello(ctx context.Context) (s state, err error) {
	err = d.run(ctx, plain("hello"), &s)
	return s, err
}

// isRouter reports whether the server is a mongos.
func (s state) isRouter() bool { return s.Message == "isdbgrid" }

func (s state) isStandalone() bool { return s.Set == "" && !s.AwaitsSetup && !s.isRouter() }

// members returns all but the hidden members of the server's replica set.
func (s state) members() []string { return slices.Concat(s.Electable, s.Passives, s.Arbiters) }

var errNotInitiated = errors.New("it belongs to no replica set, because rs.initiate has not run or does not list it")

func (s state) checkServing() error {
	switch {
	case s.AwaitsSetup:
		return errNotInitiated
	case !s.IsWritable && !s.IsSecondary && !s.IsArbiter:
		return errors.New("it is starting, recovering or rolling back")
	}
	return nil
}
