package cassandra

import (
	"slices"
	"time"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const image = "cassandra:5.0"

// setting is one way to configure the servers and their clients.
type setting struct {
	name, summary string
	level         gocql.Consistency
	presets       preset.Table
	ladder        []string
	weaker        []string
}

// Targets returns Cassandra in its settings.
func Targets() []harness.Target {
	batch := harness.Override{Name: commitLogSync, Value: "batch", Default: periodic}
	paxos2 := harness.Override{Name: paxosVariant, Value: "v2", Default: "v1"}
	safer := []string{"cassandra/fsync", "cassandra/serial-v2"}
	all := []setting{
		{name: "cassandra", summary: "reads and writes at QUORUM", level: gocql.Quorum, ladder: safer, weaker: []string{"cassandra/one"}},
		{name: "cassandra/one", summary: "reads and writes at ONE", level: gocql.One, ladder: safer},
		{name: "cassandra/fsync", summary: "QUORUM, commitlog_sync=batch", level: gocql.Quorum, presets: preset.Table{batch}},
		{name: "cassandra/serial", summary: "lightweight transactions", level: gocql.Serial, ladder: []string{"cassandra/serial-v2"}},
		{name: "cassandra/serial-v2", summary: "Paxos v2, commitlog_sync=batch", level: gocql.Serial, presets: preset.Table{paxos2, batch}},
	}

	var layouts []datastore.Layout
	for _, s := range all {
		layouts = append(layouts, s.layout())
	}
	return datastore.Targets(Protocol(), layouts...)
}

func (s setting) layout() datastore.Layout {
	return datastore.Layout{
		Name: s.name, About: s.about(), Image: image, Nodes: maxReplicas,
		Processes:   func(m nodes.Member) []nodes.Process { return processes(m, s.presets) },
		CheckOption: checkOption, Virtual: true, Failover: failover, Syntax: s.syntax,
		Adjust: func(spec *nodes.Spec) {
			own := ring{access: nodes.Access{Port: port}, levelFor: func(harness.Workload) gocql.Consistency { return s.level }}
			spec.CannotMove = identifiedByAddress
			spec.Form = own.form
			spec.Dial = own.dial
			spec.Current = own.repairUnlessConverging
		},
	}
}

func (s setting) about() harness.About {
	about := harness.About{
		Summary: s.summary, Ladder: s.ladder, Weaker: s.weaker, Client: served(client{level: s.level}),
		Settings: []harness.Setting{flushSetting}, Overrides: slices.Concat(s.presets, presets, javaPresets),
		Recommended: harness.Recommendation{
			Workload: "register-once", Nemesis: "partition:one", Rate: 50, OpTimeout: 2 * time.Second,
			Duration: 18 * time.Second, Interval: 30 * time.Second, TimeLimit: time.Minute,
		},
	}

	switch s.level {
	case gocql.One:
		about.Promises = []harness.Guarantee{harness.Converges}
		about.Source = dynamoPage
		about.Documented = map[string]string{consistency.StaleRead: dynamoPage}
	case gocql.Quorum:
		about.Source = family().About.Source
		about.KnownViolations = map[harness.Guarantee]string{
			harness.Linearizable: "returned incompatible reads of a set without any fault in version 5.0.9",
		}
	case gocql.Serial:
		about.Promises = []harness.Guarantee{harness.Linearizable}
		about.Source = guaranteesPage
	}

	if s.level != gocql.Serial {
		about.Operations = []string{"read", "write", "delete", "add"}
		about.Exclusions = append(about.Exclusions, clockSkew)
	}
	if !s.presets.Has(commitLogSync) {
		about.Exclusions = append(about.Exclusions, powerLoss, processKill)
	}
	return about
}
