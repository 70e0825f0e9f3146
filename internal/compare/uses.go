package compare

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/slice"
	"github.com/capsize-dev/capsize/nemesis"
)

// use is what people want a datastore for.
type use struct {
	Name, workload, require string
	// otherWorkload is for a target that lacks the workload, but serves the same purpose in another way.
	otherWorkload string
	// maxOutage is the availability need: how soon the majority side must serve writes again. It does not affect the exit code.
	maxOutage time.Duration
	rate      float64
	targets   []string // if the user names none; each is followed by its ladder
	leases    bool     // its guarantees depend on clocks, and on state that a server may keep only in memory
}

// uses are the values of --for. Their outage limits are capsize's own choice: 15 s is a common duration of a lease, a person is waiting
// for a session, the producers of a queue can buffer, and payments are retried.
var uses = []use{
	{
		Name: "locks", workload: "lease", require: "exclusive,fencing,expires", maxOutage: 15 * time.Second, rate: 100, leases: true,
		// Patroni takes longer than a lease to restart, so it would hide that a restart of PostgreSQL frees the locks.
		targets: []string{"etcd", "zookeeper", "nats-kv", "redis", "postgres"},
	},
	{
		Name: "sessions", workload: DefaultWorkload, require: "read-your-writes,durable", maxOutage: 5 * time.Second, rate: 200,
		targets: []string{"redis", "valkey", "etcd", "postgres/patroni", "mongodb/causal", "cassandra"},
	},
	{
		Name: "queues", workload: "unordered-queue", otherWorkload: "consumer-group", require: "durable", maxOutage: 30 * time.Second, rate: 50,
		targets: []string{"rabbitmq", "nats-stream", "redis", "postgres/patroni", "kafka"},
	},
	{
		Name: "money", workload: "list-append", require: "snapshot-isolation,durable", maxOutage: time.Minute, rate: 100,
		targets: []string{"postgres/read-committed", "postgres/patroni", "mariadb", "mongodb"},
	},
}

func useName(u use) string { return u.Name }

// UseNames returns the names of the use cases.
func UseNames() []string { return slice.Map(uses, useName) }

// FindUse returns the use case that has a name.
func FindUse(name string) (use, error) {
	found, err := prose.Find("use case", name, uses, useName)
	if err != nil {
		return found, advice.Refuse("%v", err).Try("--for " + strings.Join(UseNames(), ", or "))
	}
	return found, nil
}

// workloadFor returns the workload with which a use tests a target, or "" without a use.
func (u use) workloadFor(parts plans.Parts, name string) string {
	target, err := parts.Target(name)
	if err != nil {
		return u.workload // it is a program, or resolving its plan reports the error
	}
	served := parts.ServedBy(target)
	if !slices.Contains(served, u.workload) && slices.Contains(served, u.otherWorkload) {
		return u.otherWorkload
	}
	return u.workload
}

// The further runs for a use.
const (
	flatOutFor, flatOutClients = 2 * time.Second, "8n"
	crashAfter                 = 4 * time.Second
	skewAfter, skewFor         = 8 * time.Second, 3 * time.Second
	shortRestart               = 200 * time.Millisecond // the node is back before a lease ends

	// lastingFor is the least length of a fault that stays, and lastingRate the highest rate of its run, which measures only time.
	lastingFor, lastingRate = 30 * time.Second, 50

	// A verdict on locks needs leases that expired, and a new leader renews them all.
	leaseExpiry, leaseFlatOutFor = 12 * time.Second, 7 * time.Second
)

// furtherRun is a run that a use has besides the partitions.
type furtherRun struct {
	kind comparereport.Trial
	plan plans.Plan
}

// furtherRuns returns a run for each column of the use. All have its workload, so that each can check its requirements.
func (s *setup) furtherRuns(u use) (all []furtherRun) {
	base := s.plan
	base.Nemesis = ""
	base.Schedule = nil
	base.Readers = false
	base.Precreate = false                    // a new queue must survive a crash too
	base.Require = guaranteesIn(base.Require) // the required figures are about the partitions

	if !s.isSimulated() { // where computing takes no time
		flatOut := base
		flatOut.Nemesis = "none"
		flatOut.TimeLimit = flatOutFor
		if u.leases {
			flatOut.TimeLimit = leaseFlatOutFor
		}
		flatOut.Concurrency = flatOutClients
		flatOut = plans.Plan{Given: map[string]bool{"rate": true}}.Under(flatOut) // no rate limit
		all = append(all, furtherRun{comparereport.FlatOut, flatOut})
	}

	// A fault comes twice and out of step, since a server that syncs each second may just have done so.
	twice := func(fault string, first, second time.Duration) plans.Plan {
		// The cluster must serve again in between, or the second fault would have no writes to lose.
		recovery := time.Second + max(crashAfter, s.about.Failover, s.about.Startup*3/2)
		again := crashAfter + recovery + 500*time.Millisecond
		p := base
		p.Schedule = []nemesis.Line{{At: crashAfter, For: first, Fault: fault}, {At: again, For: second, Fault: fault}}
		p.TimeLimit = max(crashAfter+2*recovery, again+second+crashAfter)
		if u.leases {
			p.TimeLimit += leaseExpiry
		}
		return p
	}

	// The leader first returns at once, and then only after another node has taken over.
	all = append(all, furtherRun{comparereport.Restart, twice("kill:leader-or-one", shortRestart, max(crashAfter, s.about.Failover))})

	unplugged := twice("unplug:all", time.Second, time.Second)
	unplugged.OpTimeout = max(base.OpTimeout, 3*time.Second+s.regions.Allowance())
	all = append(all, furtherRun{comparereport.PowerLoss, unplugged})

	if u.leases {
		shifted := base
		if shifted.Rate > 0 { // a lock splits only if it is wanted while a lease is cut short, which is rare at a low rate
			shifted.Rate = max(shifted.Rate, u.rate)
		}
		shifted.Schedule = []nemesis.Line{{At: skewAfter, For: skewFor, Fault: "clock:leader-or-one:+30s"}}
		shifted.TimeLimit = skewAfter + skewFor + time.Second
		all = append(all, furtherRun{comparereport.ClockSkew, shifted})
	}
	if u.Name != "" {
		all = append(all, furtherRun{comparereport.HungDisk, s.lasting("hang:leader-or-one")}, furtherRun{comparereport.PartialPartition, s.lasting("partition:bridge")})
	}
	return all
}

// lasting returns a plan in which one fault lasts much longer than a failover. Its load is that of the partitions.
func (s *setup) lasting(fault string) plans.Plan {
	p := s.plan
	p.Nemesis = ""
	p.Require = guaranteesIn(p.Require)
	p.Rate = min(cmp.Or(p.Rate, lastingRate), lastingRate)

	length := max(lastingFor, 2*s.failover())
	p.Schedule = []nemesis.Line{{At: usualBaseline, For: length, Fault: fault}}
	p.TimeLimit = usualBaseline + length + s.recovery()
	return p
}

// guaranteesIn returns a list of requirements without its performance limits.
func guaranteesIn(require string) string {
	needs, _ := record.ParseNeeds(require) // it was resolved before
	return harness.Needs{Guarantees: needs.Guarantees}.String()
}
