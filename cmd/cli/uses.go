package cli

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/nemesis"
)

// use is what people want a datastore for.
type use struct {
	name, workload, require string
	rate                    float64
	targets                 []string // if the user names none
	byClock                 bool     // it depends on the time
}

var uses = []use{
	{"locks", "lease", "exclusive,fencing,expires", 100, []string{"etcd", "zookeeper", "nats-kv", "redis", "postgres/sync"}, true},
	{"sessions", "register-once", "read-your-writes,durable", 200, []string{"redis", "redis/wait", "valkey", "postgres/sync"}, false},
	{"queues", "unordered-queue", "durable", 50, []string{"rabbitmq", "nats-stream", "redis", "postgres/sync"}, false},
	{"money", "list-append", "snapshot-isolation,durable", 100, []string{"postgres/sync", "postgres/read-committed", "mariadb"}, false},
}

func useName(u use) string { return u.name }

// trial is a run of a comparison, and how it counts.
type trial struct {
	job
	add      func(report.Input)
	optional bool // the comparison goes on if it is refused
}

// The further runs for a use.
const (
	flatOutFor, flatOutClients = 5 * time.Second, "8n"
	unplugAfter                = 4 * time.Second
)

// furtherTrials returns the runs of a target that a use has besides the cuts.
func (a *app) furtherTrials(m comparison, t *report.Compared) []trial {
	flatOut, unplugged, shifted := m.plan(t.Target, 0), m.plan(t.Target, 0), m.plan(t.Target, 0)
	flatOut.Schedule, flatOut.Nemesis, flatOut.TimeLimit = nil, "none", flatOutFor
	flatOut.Rate, flatOut.Concurrency = 0, flatOutClients // the plan of a job says its rate, also if that is 0
	all := []trial{{job{t.Target + ", flat out", flatOut}, t.AddFlatOut, true}}

	test, _, _ := a.resolve(unplugged) // it was resolved before
	// The power is cut twice and out of step, since a server that syncs each second may just have done so.
	back := time.Second + max(unplugAfter, harness.AboutOf(test.Target).Failover)
	unplugged.Schedule = []nemesis.Line{
		{At: unplugAfter, For: time.Second, Fault: "unplug:all"},
		{At: unplugAfter + back + 500*time.Millisecond, For: time.Second, Fault: "unplug:all"},
	}
	unplugged.TimeLimit, unplugged.OpTimeout, unplugged.Require = unplugAfter+2*back, 3*time.Second, ""
	if slices.Contains(a.parts().ServedBy(test.Target), showsLosses) {
		unplugged.Workload = showsLosses
	}
	all = append(all, trial{job{t.Target + ", unplugged", unplugged}, t.AddPowerCut, true})

	if m.use.byClock {
		shifted.Schedule = []nemesis.Line{{At: usualCut, For: beforeCut, Fault: "clock:leader-or-one:+30s"}}
		shifted.TimeLimit = usualCut + beforeCut + time.Second
		all = append(all, trial{job{t.Target + ", with a wrong clock", shifted}, t.AddWrongClock, true})
	}
	return all
}
