package mongodb

import (
	"context"
	"slices"
	"time"

	"go.mongodb.org/mongo-driver/v2/mongo/readconcern"
	"go.mongodb.org/mongo-driver/v2/mongo/writeconcern"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// setting is one way to configure the replica set and its clients.
type setting struct {
	name       string
	about      harness.About // only what differs between the settings
	style      style
	hasArbiter bool // the last node is one
}

const (
	image      = "mongo:8.0"
	causalPage = manual + "core/causal-consistency-read-write-concerns/"
)

// Targets returns MongoDB in its settings.
func Targets() []harness.Target {
	nothing := []harness.Guarantee{harness.Nothing}
	strongest := []harness.Guarantee{harness.Linearizable, harness.SnapshotIsolation}
	safest := []string{"mongodb/linearizable"}
	rollback := map[string]string{consistency.LostWrite: rollbacksPage, consistency.StaleRead: isolationPage, "dirty read": isolationPage}

	all := []setting{{
		name: "mongodb",
		about: harness.About{
			Summary: "the server's defaults: majority writes, local reads", Ladder: safest,
			KnownViolations: map[harness.Guarantee]string{harness.Linearizable: "returned stale reads from a deposed primary in version 8.0"},
		},
	}, {
		name: "mongodb/w1", style: style{write: writeconcern.W1()},
		about: harness.About{
			Summary: "only the primary acknowledges", Ladder: safest,
			Promises: nothing, Source: manual + "reference/write-concern/", Documented: rollback,
		},
	}, {
		name: "mongodb/arbiter", hasArbiter: true,
		about: harness.About{
			Summary: "an arbiter, which makes w:1 the default", Ladder: safest,
			Promises: nothing, Source: defaultsPage, Documented: rollback,
		},
	}, {
		name: "mongodb/causal", style: style{write: writeconcern.Majority(), read: readconcern.Majority(), isCausal: true},
		about: harness.About{
			Summary:  "causal sessions that read from any member",
			Promises: []harness.Guarantee{harness.Causal, harness.ReadYourWrites, harness.MonotonicReads, harness.Durable, harness.DefiniteErrors},
			Source:   causalPage, Documented: map[string]string{consistency.StaleRead: manual + "core/read-preference/"},
		},
	}, {
		name: "mongodb/causal-w1", style: style{write: writeconcern.W1(), isCausal: true},
		about: harness.About{
			Summary: "causal sessions with w:1 and local reads", Ladder: []string{"mongodb/causal"},
			Promises: nothing, Source: causalPage, Documented: rollback,
		},
	}, {
		name: "mongodb/linearizable", style: style{write: writeconcern.Majority(), read: readconcern.Linearizable()},
		about: harness.About{
			Summary:  "linearizable reads, snapshot transactions",
			Promises: strongest, Source: manual + "reference/read-concern-linearizable/ " + manual + "core/transactions/",
		},
	}, {
		name: "mongodb/driver", style: style{write: writeconcern.Majority(), read: readconcern.Linearizable(), retries: true},
		about: harness.About{Summary: "linearizable, with retryable writes", Promises: strongest, Source: manual + "core/retryable-writes/"},
	}}

	var layouts []datastore.Layout
	for _, s := range all {
		layouts = append(layouts, s.layout())
	}
	return datastore.Targets(Protocol(), layouts...)
}

func (s setting) layout() datastore.Layout {
	about := s.about
	about.Quorum = !s.hasArbiter
	about.Settings = []harness.Setting{checkpointSetting}
	about.Overrides = slices.Concat(presets, variables)
	about.Recommended = harness.Recommendation{
		Workload: defaultWorkload, Nemesis: "partition:leader", Rate: 100, OpTimeout: time.Second,
		Duration: 10 * time.Second, Interval: 20 * time.Second, TimeLimit: 45 * time.Second,
	}
	if s.style.retries {
		about.Recommended.OpTimeout = 10 * time.Second // leaves time for retries
	}

	return datastore.Layout{
		Name: s.name, About: about, Image: image, Nodes: 3, Native: true, Virtual: true,
		Processes: processes, CheckOption: checkOption, Failover: failover, Syntax: s.syntax,
		Adjust: func(spec *nodes.Spec) {
			own := endpoint{access: nodes.Access{Port: port}, style: s.style}
			spec.Dial = own.dial
			spec.Form = func(ctx context.Context, c *nodes.Cluster) error { return s.form(ctx, c, own) }
			if s.hasArbiter {
				spec.MinNodes = 3
			}
		},
	}
}
