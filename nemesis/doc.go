// Package nemesis provides the built-in faults, selects the nodes and links that they affect, and schedules their injection.
//
// A fault consists of a kind and an argument. Its Go constructor mirrors its name on the command line:
//
//	nemesis.Partition(nemesis.Majority)   // partition:majority
//	nemesis.Pause(nemesis.Leader)         // pause:leader
//	nemesis.Kill(nemesis.Only("n3"))      // kill:n3
//
// [Partition] and [Refuse] take a [Shape], [Swizzle] takes no argument, and the other faults take [Targets]. The faults
// fall into these groups:
//
//   - Network partitions between nodes: [Partition], [Refuse], [Flap], [Swizzle] and [Stagger].
//   - Degraded links between nodes: [Slow], [Loss], [Throttle] and [Reset].
//   - Partitions between nodes and their clients: [Clients].
//   - Process faults: [Pause], [Kill] and [Stop]. [Wipe] and [Unplug] also destroy data on disk, and [Move] changes addresses.
//   - Faults at call sites of a simulated server: [Stall] and [AtSite].
//   - Resource faults: [Fill], [Hang] and [EIO] for the disk, and [Squeeze] for CPU and memory.
//   - Clock skew: [Clock].
//   - Membership changes: [Leave].
//
// Kill(AllNodes) and Stop(AllNodes) restart the whole cluster. [All] lists the kinds of faults, and [Parse] creates a
// fault from its name.
//
// # Roles
//
// If the nodes of a cluster implement harness.RoleMember, faults also select nodes by role:
//
//	nemesis.Pause("db")                                                  // pause:db, one node of the role
//	nemesis.Kill(nemesis.InRole("db", nemesis.Leader))                   // kill:db.leader
//	nemesis.Partition(nemesis.Groups([]string{"app"}, []string{"db"}))   // partition:app|db
//
// # Scheduling
//
// A harness.Nemesis decides when faults are injected. For example, [Every] injects them at regular intervals. Each
// nemesis forms one lane: faults in the same lane run one at a time, and faults in different lanes may overlap.
// [ParsePlan] parses lanes in the syntax of the --nemesis flag. [ReadSchedule] reads a schedule, which gives the time of
// every fault, from either a handwritten file or the faults.jsonl of a run.
//
// # Rules for faults
//
// Every fault in this package follows these rules:
//
//   - Its choices depend only on its random number generator, the set of running nodes, the current leader, and the
//     nodes that earlier faults in the run have affected.
//   - It affects only running nodes, so two lanes do not affect the same node. If no node is eligible, Inject returns
//     harness.ErrNoCandidate. [Stall] is an exception, because it also applies to processes that start later.
//   - It affects all of its nodes concurrently, unless acting on them in sequence is the purpose of the fault.
//   - If Inject fails, it undoes any changes that it has already made.
//   - Heal continues after an error, and skips nodes whose state has changed since the injection.
//   - The evidence that it took effect is measured on the cluster, never assumed. Examples are the bytes held on a link,
//     lost probes, the state of a process, and a new process ID.
//
// Faults on the links between nodes do not affect clients. A client can therefore still read from an isolated node, and
// the history shows what that node returned.
package nemesis
