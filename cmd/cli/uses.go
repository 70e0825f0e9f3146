package cli

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/nemesis"
)

// use is what people want a datastore for.
type use struct {
	name, workload, require string
	// maxOutage is the availability need: how soon the majority side must serve writes again. It does not affect the exit code.
	maxOutage time.Duration
	rate      float64
	targets   []string // if the user names none
	leases    bool     // its guarantees depend on clocks, and on state that a server may keep only in memory
}

// uses are described in docs/compare.md, with the reasons for their availability needs.
var uses = []use{
	{
		name: "locks", workload: "lease", require: "exclusive,fencing,expires", maxOutage: 15 * time.Second, rate: 100, leases: true,
		// Patroni takes longer than a lease to restart, so only postgres/sync shows that a restart frees the locks.
		targets: []string{"etcd", "zookeeper", "nats-kv", "redis", "postgres/patroni-sync", "postgres/sync"},
	},
	{
		name: "sessions", workload: showsLosses, require: "read-your-writes,durable", maxOutage: 5 * time.Second, rate: 200,
		targets: []string{"redis", "redis/wait", "valkey", "postgres/patroni-sync"},
	},
	{
		name: "queues", workload: "unordered-queue", require: "durable", maxOutage: 30 * time.Second, rate: 50,
		targets: []string{"rabbitmq", "nats-stream", "redis", "postgres/patroni-sync"},
	},
	{
		name: "money", workload: "list-append", require: "snapshot-isolation,durable", maxOutage: time.Minute, rate: 100,
		targets: []string{"postgres/patroni-sync", "postgres/sync", "postgres/read-committed", "mariadb"},
	},
}

func useName(u use) string { return u.name }

// The further runs for a use.
const (
	flatOutFor, flatOutClients = 5 * time.Second, "8n"
	crashAfter                 = 4 * time.Second
	skewAfter, skewFor         = 8 * time.Second, 3 * time.Second
	shortRestart               = 200 * time.Millisecond // the node is back before a lease ends
	restartFor                 = 24 * time.Second       // a new etcd leader renews all leases, and a verdict needs some that expired
)

// furtherTrials returns the runs of a target that a use has besides the partitions.
func (a *app) furtherTrials(s *setup, u use) []*trial {
	var all []*trial
	add := func(kind report.Trial, p plans.Plan) {
		p.Require = checkable(a.runner().Parts, p)
		all = append(all, &trial{name: s.name + ", with " + string(kind), plan: p, setup: s, kind: kind})
	}
	base := s.plan
	base.Nemesis = ""
	base.Schedule = nil
	base.Precreate = false // a new queue must survive a crash too

	if base.Runtime != harness.VirtualRuntime { // where computing takes no time
		flatOut := base
		flatOut.Nemesis = "none"
		flatOut.TimeLimit = flatOutFor
		flatOut.Concurrency = flatOutClients
		flatOut = plans.Plan{Given: map[string]bool{"rate": true}}.Under(flatOut) // no rate limit
		add(report.FlatOut, flatOut)
	}

	// A crash comes twice and out of step, since a server that syncs each second may just have done so.
	crashTwice := func(fault string, length time.Duration) plans.Plan {
		// The cluster must serve again in between, or the second crash would have no writes to lose.
		recovery := time.Second + max(crashAfter, s.about.Failover, s.about.Startup*3/2)
		p := base
		p.Schedule = []nemesis.Line{
			{At: crashAfter, For: length, Fault: fault},
			{At: crashAfter + recovery + 500*time.Millisecond, For: length, Fault: fault},
		}
		p.TimeLimit = crashAfter + 2*recovery
		return p
	}
	unplugged := crashTwice("unplug:all", time.Second)
	unplugged.OpTimeout = max(base.OpTimeout, 3*time.Second+s.regions.Allowance())
	target, _ := a.runner().Parts.TargetOf(base) // it was found before
	if slices.Contains(a.runner().Parts.ServedBy(target), showsLosses) {
		unplugged.Workload = showsLosses
	}
	add(report.PowerLoss, unplugged)

	if u.leases {
		shifted := base
		shifted.Schedule = []nemesis.Line{{At: skewAfter, For: skewFor, Fault: "clock:leader-or-one:+30s"}}
		shifted.TimeLimit = skewAfter + skewFor + time.Second
		add(report.ClockSkew, shifted)

		restarted := crashTwice("kill:leader-or-one", shortRestart)
		restarted.TimeLimit = max(restarted.TimeLimit, restartFor)
		add(report.Restart, restarted)
	}
	return all
}

// checkable returns the guarantees that a plan requires and that its workload can check. Required figures are left out:
// they are about the partitions.
func checkable(parts plans.Parts, p plans.Plan) string {
	needs, _ := harness.ParseNeeds(p.Require) // both were resolved before
	workload, _ := parts.Workload(p.Workload)
	guarantees := slices.DeleteFunc(needs.Guarantees, func(g harness.Guarantee) bool { return !workload.Checks(g) })
	return harness.Needs{Guarantees: guarantees}.String()
}
