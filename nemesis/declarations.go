package nemesis

import (
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/disconnect"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
)

// declarations is the list of the built-in faults.
func declarations() []declaration {
	return []declaration{{
		name: "partition", traits: takesGroups,
		doc: "partition the network between nodes; traffic is held until the partition heals, and clients are not affected",
		details: "Data that is sent during a partition arrives after the heal, because TCP retransmits it. Without a selector or " +
			"a shape, the first partition isolates the leader, and each later one has a random shape. `bridge` leaves one node that " +
			"reaches both halves. In `majorities-ring`, which needs four nodes, every node reaches a different majority. In `one-way`, " +
			"the leader or a minority can send but not receive, or the reverse.",
		examples: []string{
			"partition", "partition:one", "partition:minority", "partition:majority", "partition:leader",
			"partition:majorities-ring", "partition:bridge", "partition:one-way", "partition:n1,n2|n3,n4,n5",
		},
		parse: onShape(Partition),
	}, {
		name: "refuse", traits: takesGroups,
		doc:      "partition the network with immediate errors: open connections are reset and new connections are refused",
		details:  "It takes the selectors and shapes of `partition`.",
		examples: []string{"refuse", "refuse:one", "refuse:leader", "refuse:bridge", "refuse:one-way", "refuse:n1,n2|n3,n4,n5"},
		parse:    onShape(Refuse),
	}, {
		name: "clients", traits: takesArgument,
		doc: "partition nodes from their clients, but not from each other; one-way drops only the responses",
		details: "With `one-way`, a client that retries a write applies it twice. If the protocol waits for the server during " +
			"its handshake, as PostgreSQL's and gRPC do, only connections that were already open deliver their requests.",
		examples: []string{
			"clients", "clients:minority", "clients:leader", "clients:all", "clients:n1+n2", "clients:one-way",
			"clients:leader:one-way",
		},
		parse: parseClients,
	}, {
		name: "flap", traits: takesArgument,
		doc:      "repeatedly isolate and reconnect nodes (default period about 500ms)",
		examples: []string{"flap", "flap:leader", "flap:minority:200ms", "flap:n1+n2:1s"},
		parse:    onAmount(Flap, parsePeriod),
	}, {
		name:     "swizzle",
		doc:      "isolate nodes one at a time, then reconnect them one at a time in a different order",
		examples: []string{"swizzle"},
		parse:    withoutChoice(Swizzle),
	}, {
		name:     "stagger",
		doc:      "isolate nodes all at once, then restore their links one at a time",
		examples: []string{"stagger", "stagger:leader", "stagger:n1+n2"},
		parse:    onTargets(Stagger),
	}, {
		name: "pause", traits: takesArgument | takesProcess,
		doc: "freeze nodes, then resume them with their memory and connections intact",
		details: "A selector may be followed by one process of the node, or in simulation by a call site. A local process cannot " +
			"be paused on Windows.",
		examples: []string{"pause", "pause:minority", "pause:majority", "pause:leader", "pause:all", "pause:n1+n2", "pause:one:@any"},
		parse:    orSite(orProcess(Pause)),
	}, {
		name: "stall", traits: takesArgument,
		doc: "delay goroutines or threads at some call sites of a simulated server (default: the seed chooses the sites and the delay)",
		details: "The seed chooses a delay of up to 2, 20 or 200 ms, and the longer it is, the fewer sites it affects. Each " +
			"injection selects other sites, so a short `--interval` explores more. To stall a server while it recovers from a crash, " +
			"use `stall:all + kill`.",
		examples: []string{"stall", "stall:all", "stall:leader:50ms", "stall:all:50ms@wal/wal.go:812"},
		parse:    parseStall,
	}, {
		name: "kill", traits: takesArgument | takesProcess,
		doc: "crash nodes, then restart them with their existing data; kill:all restarts the whole cluster",
		details: "Unsynced writes survive in the page cache; use `unplug` to lose them. A selector may be followed by one " +
			"process of the node, as in `kill:leader:postgres`, or in simulation by a call site.",
		examples: []string{"kill", "kill:minority", "kill:majority", "kill:leader", "kill:all", "kill:n3", "kill:one:@any"},
		parse:    orSite(orProcess(Kill)),
	}, {
		name: "stop", traits: takesArgument | takesProcess,
		doc: "shut nodes down gracefully, then restart them; stop:all is an orderly restart of the whole cluster",
		details: "capsize sends the plan's `stop_signal`, or else the signal of the target or the image, or else SIGTERM. It " +
			"kills a process that still runs after 10 s, or after its service's `stop_grace_period`, and the report says so.",
		examples: []string{"stop", "stop:minority", "stop:leader", "stop:all", "stop:n3"},
		parse:    orProcess(Stop),
	}, {
		name: "roll", traits: refusesRegions,
		doc:      "one step of a rolling restart: shut down the node whose turn it is gracefully, then restart it",
		details:  "As many of these faults as there are nodes make a rolling restart.",
		examples: []string{"roll", "roll:minority"},
		parse:    onTargets(Roll),
	}, {
		name: "move",
		doc:  "kill nodes, then restart them at other IP addresses; their names do not resolve in between",
		details: "This finds clients that resolve a name only once, and clusters that remember their members' addresses. The " +
			"node keeps its names and its files. DNS responses then have a TTL of 5 s instead of Docker's 600 s. Outside containers and " +
			"Compose projects, capsize rewrites `/etc/hosts`, which a resolver such as Netty's reads only once.\n\n" +
			"The fault is refused for static addresses, IPv6 networks, plans with `{ip}`, Cassandra, Redis Cluster, and engines other " +
			"than Docker.",
		examples: []string{"move", "move:minority", "move:leader", "move:all", "move:n3"},
		parse:    onTargets(Move),
	}, {
		name: "wipe", traits: refusesRegions,
		doc: "kill nodes and erase their disks; wiping a majority loses acknowledged writes",
		details: "A datastore refuses this fault if its nodes cannot rejoin with an empty disk. In a cluster with " +
			"`{joiners:TEXT}`, it erases `n1` only together with all other nodes, because `n1` would found a second cluster.",
		examples: []string{"wipe", "wipe:leader", "wipe:majority", "wipe:n3"},
		parse:    onTargets(Wipe),
	}, {
		name: "unplug", traits: takesArgument,
		doc: "simulate a power loss: kill nodes and discard their unsynced writes; frozen first lets requests arrive at a frozen node",
		details: "The other nodes get no notice, which exposes a missing read deadline. With `frozen`, the node first hangs for 2 s " +
			"while its kernel acknowledges requests, so that only a timeout or TCP keepalive ends the senders' wait.\n\n" +
			"Real nodes get a FUSE disk in memory that models ext4 without a timer for write-back, so they need `/dev/fuse`, and often " +
			"root. It is slower than their usual disk. A container with that disk cannot gain privileges, so a " +
			"Compose service that needs `sudo` refuses this fault. A simulated disk keeps only what Linux guarantees, so a " +
			"new file needs an fsync of its directory.",
		examples: []string{"unplug", "unplug:leader", "unplug:all", "unplug:n3", "unplug:one:frozen", "unplug:leader:@wal/wal.go:812"},
		parse:    orSite(parseUnplug),
	}, {
		name: "flip", traits: takesArgument | refusesRegions,
		doc: "stop nodes, invert one bit in a data file, and restart them; a run damages at most a minority",
		details: "The node is stopped gracefully first, so that it does not repair the damage by replaying its log. A pattern " +
			"matches the end of a path, and its `*` does not match a slash. The fault needs three nodes. The damaged node may crash or " +
			"stay down. If only that node returns wrong data, the run breaks `detects-damage`; if other nodes do, it breaks the usual " +
			"guarantee.",
		examples: []string{"flip", "flip:leader", "flip:minority:*.wal", "flip:n3:msgs/*.blk"},
		parse:    onFiles(Flip),
	}, {
		name: "truncate", traits: takesArgument | refusesRegions,
		doc:      "stop nodes, cut off the end of a data file, and restart them; a run damages at most a minority",
		details:  "It chooses its file and is checked like `flip`.",
		examples: []string{"truncate", "truncate:leader", "truncate:n3:*.wal"},
		parse:    onFiles(Truncate),
	}, {
		name: "slow", traits: takesArgument,
		doc: "add network latency between nodes (default 200ms, ±50% jitter)",
		details: "To affect only the links between two nodes or services, join their names with `|`, as in `slow:api|db:200ms`. " +
			"That also works for `loss` and `throttle`.",
		examples: []string{"slow", "slow:leader", "slow:all:50ms", "slow:n1+n2:1s", "slow:n1|n2"},
		parse:    onLinksOrNodes(Slow, parseDelay),
	}, {
		name: "loss", traits: takesArgument,
		doc:      "add packet loss between nodes (default 30%)",
		examples: []string{"loss", "loss:leader", "loss:all:5%", "loss:n1+n2:50%"},
		parse:    onLinksOrNodes(Loss, parseShare),
	}, {
		name: "throttle", traits: takesArgument,
		doc:      "limit the bandwidth between nodes (default 16kB/s per link)",
		examples: []string{"throttle", "throttle:leader", "throttle:all:10kB/s", "throttle:n1+n2:1MB/s"},
		parse:    onLinksOrNodes(Throttle, parseRate),
	}, {
		name:     "reset",
		doc:      "reset the open connections between nodes once",
		examples: []string{"reset", "reset:leader", "reset:all"},
		parse:    onTargets(Reset),
	}, {
		name: "disconnect", traits: takesArgument,
		doc: "end other nodes' connections to a node while it responds, with a reset or with a close in the middle (default: both)",
		details: "The request has been received, and both sides keep running. `reset` finds retries of requests that are not " +
			"idempotent. `close` sends half of the data, and finds truncated responses that pass for complete. The first response to " +
			"each peer is hit, and then about one write in five. The connections of capsize's own clients are spared.",
		examples: []string{"disconnect", "disconnect:leader", "disconnect:all:reset", "disconnect:n3:close"},
		parse:    onAmount(func(t Targets, only disconnect.Ending) harness.Fault { return disconnection{t, only} }, parseEnding),
	}, {
		name: "fill",
		doc:  "fill the nodes' disks completely",
		details: "Each disk has 128 MB in such a run. The fault takes effect only if the disk refuses a write, so a server that " +
			"preallocates its log may need a higher `--rate` or a longer fault. A node that still acknowledges writes is restarted at " +
			"the heal, because it may have them only in memory. That happens once for each node, so inject the fault more than once.",
		examples: []string{"fill", "fill:leader", "fill:all", "fill:n1+n2"},
		parse:    onTargets(Fill),
	}, {
		name:     "hang",
		doc:      "block fsync and synchronous writes until the fault is healed",
		details:  "A server may exit, and the heal then restarts it. To test what it acknowledges meanwhile, use `hang + unplug`.",
		examples: []string{"hang", "hang:leader", "hang:all", "hang:n1+n2"},
		parse:    onTargets(Hang),
	}, {
		name: "eio", traits: takesArgument,
		doc: "make disk reads, writes or fsyncs fail with EIO, then restart the nodes; a failed fsync loses the unsynced writes",
		details: "A server may exit or panic, but must not acknowledge a write that it has lost. As on Linux, the sync after a " +
			"failed one succeeds. Many servers read their files only when they start, so `read` may have no effect.",
		examples: []string{"eio", "eio:leader:fsync", "eio:minority:write", "eio:n3:read"},
		parse:    onAmount(EIO, parseDiskOperation),
	}, {
		name: "squeeze", traits: takesArgument,
		doc:     "limit the nodes' CPU and memory (default 0.1 cores and no memory limit)",
		details: "Memory limits need containers.",
		examples: []string{
			"squeeze", "squeeze:leader", "squeeze:all:cpu=0.2", "squeeze:one:memory=64MB",
			"squeeze:n1+n2:cpu=0.1,memory=64MB",
		},
		parse: onAmount(Squeeze, parseLimits),
	}, {
		name: "clock", traits: takesArgument,
		doc: "skew the wall clock by a fixed offset, a random offset or a drift (default: 100ms to 2h ahead or behind)",
		details: "The monotonic clock is never skewed. Outside simulation, capsize patches the vDSO of the process, so file " +
			"timestamps and direct system calls keep the correct time. The server must then report its time as evidence, or the run is " +
			"inconclusive.",
		examples: []string{"clock", "clock:one:+30s", "clock:leader:-5s", "clock:all:10s", "clock:minority:+1%"},
		parse:    onAmount(func(t Targets, by skew) harness.Fault { return clock{t, by} }, parseSkew),
	}, {
		name: "leave", traits: refusesRegions,
		doc:      "remove nodes from the cluster membership, then add them back with empty disks",
		details:  "It works only for a target that can change its membership, and not in a plan with several roles.",
		examples: []string{"leave", "leave:minority", "leave:leader", "leave:n3"},
		parse:    onTargets(Leave),
	}, {
		name: "admin", traits: takesArgument | refusesRegions,
		doc: "run an operator's command, such as a compaction (default: the seed chooses one of the target's commands)",
		details: "Define your own commands with the key `admin`. The fault has no effect if the command fails, or has not " +
			"responded 2 s after the fault ends. If a command runs on the leader wherever it is sent, select the leader. To test the " +
			"files that it leaves behind, add `kill`.",
		examples: []string{"admin", "admin:one:compact", "admin:leader:transfer-leadership", "admin:all:defragment"},
		parse:    onAmount(Admin, faultname.ParseCommand),
	}, {
		name: "interrupt", traits: takesArgument | refusesRegions,
		doc: "start an operator's command, kill the node during it (default: within 500ms), then restart the node",
		details: "The delay ranges from a thousandth of the given time to all of it, because background work may outlast the " +
			"response. The time can be at most 10 s. In simulation, a call site can replace it.",
		examples: []string{
			"interrupt", "interrupt:one:defragment", "interrupt:leader:compact:400ms", "interrupt:one:any:5ms",
			"interrupt:one:defragment@wal/wal.go:812",
		},
		parse: orSite(parseInterrupt),
	}, {
		name: "upgrade", traits: refusesRegions,
		doc: "stop nodes gracefully, then restart them on the same disks with the version that --upgrade-to names",
		details: "`--upgrade-to` adds these faults by itself, one node at a time, between 15% and 70% of the time limit. Name " +
			"the fault only to choose the order or the times.",
		examples: []string{"upgrade", "upgrade:leader", "upgrade:all", "upgrade:n3"},
		parse:    onTargets(Upgrade),
	}}
}
