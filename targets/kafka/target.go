package kafka

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// setting is one way to configure the brokers and their clients.
type setting struct {
	name, summary string
	presets       preset.Table // of the brokers
	style         style
	nodes         int                 // 0 means one for each replica
	promises      []harness.Guarantee // nil means those of the family
	ladder        []string
}

// Targets returns Kafka in its settings.
func Targets() []harness.Target {
	twoInSync := preset.Table{{Name: minInSync, Value: "2", Default: "1"}}
	nothing := []harness.Guarantee{harness.Nothing}
	all := []setting{{
		name: "kafka", summary: "acks=all, min.insync.replicas=2", presets: twoInSync, ladder: []string{"kafka/fsync"},
	}, {
		name: "kafka/leader-ack", summary: "acks=1", presets: twoInSync, style: style{leaderAcks: true},
		promises: nothing, ladder: []string{"kafka/fsync"},
	}, {
		name: "kafka/unclean", summary: "min.insync.replicas=1, unclean elections",
		presets:  preset.Table{{Name: uncleanElections, Value: "true", Default: "false"}},
		nodes:    5, // so that the controllers keep their quorum while both followers are down
		promises: nothing, ladder: []string{"kafka/fsync"},
	}, {
		name: "kafka/fsync", summary: "fsync after each record",
		presets: slices.Concat(twoInSync, preset.Table{{Name: flushMessages, Value: "1", Default: "9223372036854775807"}}),
	}, {
		name: "kafka/driver", summary: "idempotent producer with retries", presets: twoInSync, style: style{producer: idempotent},
	}, {
		name: "kafka/retries", summary: "retries without idempotence", presets: twoInSync, style: style{producer: retrying},
		promises: []harness.Guarantee{harness.Durable, harness.InOrder}, ladder: []string{"kafka/driver"},
	}, {
		name: "kafka/transactions", summary: "every record in a transaction", presets: twoInSync, style: style{producer: transactional},
	}, {
		name: "kafka/late-commit", summary: "transactions, with delayed commits and aborts", presets: twoInSync,
		style: style{producer: transactional, endsLate: true},
	}}

	var layouts []datastore.Layout
	for _, s := range all {
		layouts = append(layouts, s.layout())
	}
	return datastore.Targets(Protocol(), layouts...)
}

func (s setting) layout() datastore.Layout {
	return datastore.Layout{
		Name: s.name, About: s.about(), Image: "apache/kafka:4.1.1", Nodes: cmp.Or(s.nodes, maxReplicas),
		Processes:   func(m nodes.Member) []nodes.Process { return processes(m, s.presets) },
		CheckOption: checkOption, Virtual: true, Failover: failover, Syntax: syntax(s.style.properties()),
		Adjust: func(spec *nodes.Spec) {
			spec.MinNodes = maxReplicas
			spec.Dial = listener{Port: port}.dialer(s.style)
		},
	}
}

func (s setting) about() harness.About {
	about := harness.About{
		Summary: s.summary, Promises: s.promises, Ladder: s.ladder, NoRetention: true,
		Settings: settings, Overrides: slices.Concat(s.presets, presets, javaPresets),
		Recommended: harness.Recommendation{
			Workload: "log", Nemesis: "partition:leader", Rate: 50, OpTimeout: 2 * time.Second,
			Duration: 12 * time.Second, Interval: 25 * time.Second, TimeLimit: time.Minute,
		},
	}
	if s.style.producer != singleRequests {
		about.Recommended.OpTimeout = 10 * time.Second // leaves time for retries
	}
	if s.style.producer == transactional {
		about.Recommended.Workload = "log-transactions"
	}
	if s.presets.Has(flushMessages) {
		about.Source = sources // and so has none of the family's exclusions
	}
	return about
}

// properties returns the configuration of Kafka's own clients that corresponds to the style.
func (s style) properties() []string {
	acks := "acks=all"
	if s.leaderAcks {
		acks = "acks=1"
	}
	return append([]string{acks}, map[producerKind][]string{
		singleRequests: {"enable.idempotence=false", "retries=0"},
		retrying:       {"enable.idempotence=false"},
		idempotent:     {"enable.idempotence=true"},
		transactional:  {"transactional.id=NAME", "isolation.level=read_committed"},
	}[s.producer]...)
}
