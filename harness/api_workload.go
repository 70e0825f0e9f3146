package harness

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// Call is a call that a worker is to make.
type Call struct {
	F     string // read, write, cas, append, add, ...
	Key   string
	Value any // the argument, in one of the types that history.Op allows
	// Pause is how long the worker waits before it makes the call. It is ignored where [Test].Rate paces the calls.
	Pause time.Duration
}

// Ask describes the worker that a generator makes a call for.
type Ask struct {
	Worker int // 0 .. concurrency-1
	Node   string
	Now    time.Duration // since the start of the load
	Rand   *rand.Rand    // the only source of randomness that a generator may use
}

// Generator decides which calls are made. Next is never called concurrently, so a generator needs no lock. If a
// generator uses only the field Rand of [Ask], the n-th call of a run depends only on the seed.
type Generator interface {
	// Next returns the next call, or false if there are no more calls for this worker.
	Next(Ask) (Call, bool)
}

// Observer is an optional interface of a [Generator] whose calls depend on responses, such as the offsets of a log. The seed then fixes
// the calls only in virtual time. Final reads that are an Observer are not replayed, so they must wait for late writes themselves.
// They may also have a method Restart(), after which they are generated again from the start; a run with damaged nodes needs it.
type Observer interface {
	// Observe gets the completion of each call, before the next call of the same worker is requested. It is never called concurrently
	// with Next or with itself. After an indeterminate operation, the worker has a new client.
	Observe(worker int, call Call, completion history.Op)
}

// Result is the response to a successful call.
type Result struct {
	Value    any   // in one of the types that history.Op allows
	Revision int64 // the position in the system's own order of operations, such as a log index; 0 if it is not known
}

// Invoker makes a call on a client. If the call certainly had no effect, as is true of every failed read, it returns an
// error that wraps [ErrNotApplied]. Any other error means that the call may have taken effect.
type Invoker func(ctx context.Context, client Client, call Call) (Result, error)

// Load describes the run that a workload makes generators for.
type Load struct {
	Keys  int      // how many keys to use at once; 0 means the workload's own choice
	Nodes []string // the names of the nodes that serve clients
	// OpsPerKey is after how many operations a key is replaced; 0 means the workload's own choice. See [Workload].MaxOpsPerKey.
	OpsPerKey int
	// Workers is the number of workers; worker w talks to node w modulo the number of nodes.
	Workers int
	// EveryNode asks for final reads of every key on every node: the nodes are to be compared.
	EveryNode bool
	// Without lists the operations that the generators must not make. It has only those of [Workload].Optional.
	Without []string
	// IsOver, unless it is nil, reports whether the load has ended. Its generator then makes a few more calls, which test [Recovers]. If a
	// write replaces the value of its key, those calls should use new keys, so that they cannot hide a lost write from the final reads.
	// Only generators may call it.
	IsOver func() bool
	// Application is nil unless the target is an [Application].
	Application *ApplicationLoad
}

// ApplicationLoad is what generators need to know about an [Application].
type ApplicationLoad struct {
	// MaxElements is how many elements may be written to one set or list. Longer reads may be paginated.
	MaxElements int
	// Heals returns how many faults have been healed so far. Registers should be replaced after each, because a later write would repair
	// a stale cache entry.
	Heals func() int
}

// Workload says which calls are made, how a client makes them, and how the history is checked. It can be used for many
// runs, because New creates all state.
type Workload struct {
	// Name identifies the workload in plans and stored runs. It implies nothing about the workload's behavior.
	Name string
	Doc  string // one line
	// Details has further sentences for "capsize explain", if any.
	Details string
	// Datatype says what each key holds: "register", "list", "set", "counter", "queue", "lock", "fenced-lock" or "log". It decides which
	// call templates of a user's server the workload needs, and a swarm favors lists. It is empty for any other kind of data, and
	// "requests" if the workload sends only those of an [Application]. It is "tests" if a project's own commands are the load.
	Datatype string
	// WritesOnce is true if each register gets only one write, which may therefore create an object with an ID of the server's choice.
	WritesOnce bool
	// New returns new generators: one for the load, which never ends, and one for the final reads after the cluster has
	// recovered, which does. The second may be nil. A final read that fails may be made again, by another worker. See also
	// [Load].IsOver.
	New    func(Load) (calls, final Generator)
	Invoke Invoker
	// Accepts returns nil if the client has the methods that the workload needs, and otherwise an error that says what
	// it lacks. It may be nil.
	Accepts func(Client) error
	// Kinds are the kinds of operations, as in [Call].F, that must have succeeded for a valid verdict to mean anything.
	Kinds []string
	// Optional has the kinds of operations that the workload can do without, each with what a report then says, such as
	// "no compare-and-set: tested reads and writes". New must honor [Load].Without.
	Optional map[string]string
	// Contract returns the clauses that a user's server must keep, in the order in which they are tried. They use only keys that
	// begin with key, which was never used before. The first call has no effect, and the second one has one. It may be nil.
	Contract func(key string) []Clause
	// ContractFrom is like Contract, but writes only values from base+1 to base+9, and sends each of them in only one write. The run of an
	// [Application] uses it instead of Contract, because an application may take a repeated value for a repeated request. It may be nil.
	ContractFrom func(key string, base int64) []Clause
	// Precreate returns the calls that create every key of a load with a number of operations: see [Test].Precreate. They are not
	// recorded, so they must not change any result. It may be nil.
	Precreate func(load Load, operations int) []Call
	// Checker judges the history.
	Checker Checker
	// MinClients is how many clients each node needs, if the workload gives them different roles. A test with fewer is refused.
	MinClients int
	// DefaultClients is how many clients each node gets unless the user chooses; 0 leaves that to the target.
	DefaultClients int
	// MinRate is how many operations per second each client must make, if they depend on each other in time. A swarm chooses no less.
	MinRate float64
	// MaxOpsPerKey is the highest [Load].OpsPerKey that a swarm chooses. The checker must decide such a key quickly. It is 0 if New
	// ignores that field.
	MaxOpsPerKey int

	isForApplication bool // see [Workload.forApplication]
}

// CheckClients returns an error if the clients are too few for a number of nodes that serve them.
func (w Workload) CheckClients(clients, nodes int) error {
	if clients >= w.MinClients*nodes {
		return nil
	}
	return fmt.Errorf("the workload %s needs at least %d clients per node (%d in total), but the run has %d", w.Name, w.MinClients,
		w.MinClients*nodes, clients)
}

// Checks reports whether the workload can show that a system breaks a guarantee.
func (w Workload) Checks(g Guarantee) bool {
	if g == Converges {
		return consistency.Convergence(w.Checker) != nil
	}
	if g == DetectsDamage {
		return w.Checker != nil
	}
	if g == Causal && consistency.Causality(w.Checker) != nil {
		return true
	}
	return g == Nothing || facts.IsOperational(g) || w.Checker != nil && w.Checker.Guarantee().Includes(g)
}

// CannotCheck says that a workload does not check a guarantee, after its name: "cannot check serializable".
func CannotCheck(g Guarantee) string {
	text := "cannot check " + string(g)
	if g == Converges {
		text += ": it has no read-only operation, so the nodes' states cannot be compared"
	}
	return text
}
