package cli

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/cmd/cli/internal/pool"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/nemesis"
)

// use is what people want a datastore for.
type use struct {
	name, workload, require string
	rate                    float64
	targets                 []string // if the user names none
	leases                  bool     // its guarantees depend on clocks, and on state that a server may keep only in memory
}

var uses = []use{
	{"locks", "lease", "exclusive,fencing,expires", 100, []string{"etcd", "zookeeper", "nats-kv", "redis", "postgres/sync"}, true},
	{"sessions", "register-once", "read-your-writes,durable", 200, []string{"redis", "redis/wait", "valkey", "postgres/sync"}, false},
	{"queues", "unordered-queue", "durable", 50, []string{"rabbitmq", "nats-stream", "redis", "postgres/sync"}, false},
	{"money", "list-append", "snapshot-isolation,durable", 100, []string{"postgres/sync", "postgres/read-committed", "mariadb"}, false},
}

func useName(u use) string { return u.name }

// requirements returns those of the use, followed by the user's.
func (u use) requirements(more string) string {
	if u.require == "" {
		return more
	}
	all := strings.Split(u.require, ",")
	for need := range strings.SplitSeq(more, ",") {
		need = strings.TrimSpace(need)
		if need != "" && need != string(harness.Nothing) && !slices.Contains(all, need) {
			all = append(all, need)
		}
	}
	return strings.Join(all, ",")
}

// trial is a run of a comparison.
type trial struct {
	pool.Job
	target *report.Compared
	kind   report.Trial // "" for a partition
}

// add adds the result of the run to its target.
func (t trial) add(e pool.Result) {
	in, err := report.Gather(e.Results)
	if err = cmp.Or(e.Err, err); err != nil {
		// The run may have failed before it recorded what it was to check.
		in.Results.Verdict, in.Results.Error = harness.Error, err.Error()
		in.Results.Require, _ = harness.ParseNeeds(t.Plan.Require) // it was parsed before
	}
	if t.kind == "" {
		t.target.Add(in)
		return
	}
	t.target.AddTrial(t.kind, in)
}

// skip notes that the run was not made. Fewer partitions need no note, since the comparison counts them.
func (t trial) skip(reason string) {
	if t.kind != "" {
		t.target.SkipTrial(t.kind, reason)
	}
}

// The further runs for a use.
const (
	flatOutFor, flatOutClients = 5 * time.Second, "8n"
	crashAfter                 = 4 * time.Second
	shortRestart               = 200 * time.Millisecond // the node is back before a lease ends
)

// furtherTrials returns the runs of a target that a use has besides the partitions.
func (a *app) furtherTrials(m comparison, t *report.Compared) []trial {
	var all []trial
	add := func(kind report.Trial, p plans.Plan) {
		p.Require = checkable(a.parts(), p)
		job := pool.Job{Name: t.Target + ", with " + string(kind), Plan: p}
		all = append(all, trial{Job: job, target: t, kind: kind})
	}
	base := m.plan(t.Target, 0)
	test, _, _ := a.resolve(base) // it was resolved before

	flatOut := base
	flatOut.Schedule, flatOut.Nemesis, flatOut.TimeLimit = nil, "none", flatOutFor
	flatOut.Rate, flatOut.Concurrency = 0, flatOutClients // the plan of a job says its rate, also if that is 0
	if base.Runtime != harness.VirtualRuntime {           // where computing takes no time
		add(report.FlatOut, flatOut)
	}

	// A crash comes twice and out of step, since a server that syncs each second may just have done so.
	crashTwice := func(fault string, length time.Duration) plans.Plan {
		recovery := time.Second + max(crashAfter, harness.AboutOf(test.Target).Failover)
		p := base
		p.Schedule = []nemesis.Line{
			{At: crashAfter, For: length, Fault: fault},
			{At: crashAfter + recovery + 500*time.Millisecond, For: length, Fault: fault},
		}
		p.TimeLimit = crashAfter + 2*recovery
		return p
	}
	unplugged := crashTwice("unplug:all", time.Second)
	unplugged.OpTimeout = 3 * time.Second
	if slices.Contains(a.parts().ServedBy(test.Target), showsLosses) {
		unplugged.Workload = showsLosses
	}
	add(report.PowerLoss, unplugged)

	if m.use.leases {
		shifted := base
		shifted.Schedule = []nemesis.Line{{At: usualCut, For: beforeCut, Fault: "clock:leader-or-one:+30s"}}
		shifted.TimeLimit = usualCut + beforeCut + time.Second
		add(report.ClockSkew, shifted)
		add(report.Restart, crashTwice("kill:leader-or-one", shortRestart))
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
