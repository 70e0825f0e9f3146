# Published bugs, each with a plan that was tuned to find it. A run shows a bug if it has a finding whose name is in "anomalies", and any
# violation of the target in "fixed" is a failure. This command writes scoreboard.md, of which docs/evidence/scoreboard.md is a summary:
#
#     capsize nightly results/plans/published.yaml
#
# A bug that fewer than half of the runs show gets 30 runs instead of 10, so that a nightly run hardly ever misses it.
bugs:
  - bug: etcd#13766
    link: https://github.com/etcd-io/etcd/issues/13766
    symptom: a crash leaves a member without an entry that it counts as applied
    target: etcd@3.5.2
    fixed: etcd@3.6.14
    anomalies: [stale read, reordered, lost write]
    runs: 30
    runtime: simulation
    workload: set
    nodes: 3
    rate: 30
    time_limit: 3s
    op_timeout: 250ms
    schedule:
      - {at: 200ms, for: 1s, fault: "stall:n3:200ms@etcdserver/server.go:2205@etcdserver/server.go:2000"}
      - {at: 1100ms, for: 200ms, fault: "kill:n3", lane: 1}

  - bug: etcd#14110
    link: https://github.com/etcd-io/etcd/issues/14110
    symptom: a read-only transaction panics if its client has given up
    target: etcd@3.5.2
    fixed: etcd@3.6.14
    anomalies: [crash]
    runtime: simulation
    workload: long-fork
    nodes: 1
    rate: 50
    time_limit: 3s
    op_timeout: 100ms
    schedule:
      - {at: 500ms, for: 2s, fault: "stall:n1:1s@kvstore_txn.go:39@kvstore_txn.go:46"}

  - bug: etcd#14370
    link: https://github.com/etcd-io/etcd/issues/14370
    symptom: a single node acknowledges a write before it is durable
    target: etcd@3.5.2
    fixed: etcd@3.6.14
    anomalies: [lost write]
    runtime: simulation
    workload: set
    nodes: 1
    rate: 50
    time_limit: 4s
    op_timeout: 250ms
    tuning: elections=300ms
    schedule:
      - {at: 500ms, for: 150ms, fault: "hang:n1"}
      - {at: 600ms, for: 100ms, fault: "unplug:n1", lane: 1}
      - {at: 1500ms, for: 150ms, fault: "hang:n1"}
      - {at: 1600ms, for: 100ms, fault: "unplug:n1", lane: 1}
      - {at: 2500ms, for: 150ms, fault: "hang:n1"}
      - {at: 2600ms, for: 100ms, fault: "unplug:n1", lane: 1}

  - bug: etcd#14685
    link: https://github.com/etcd-io/etcd/pull/14685
    symptom: after a crash during defragmentation, the last writes are applied twice
    target: etcd@3.5.2
    fixed: etcd@3.6.14
    anomalies: [duplicate]
    runtime: simulation
    workload: log
    nodes: 1
    rate: 100
    time_limit: 6s
    op_timeout: 1s
    tuning: elections=300ms
    nemesis: interrupt:one:defragment:20ms
    interval: 1s
    fault_duration: 10ms

  - bug: etcd#15220
    link: https://github.com/etcd-io/etcd/issues/15220
    symptom: a progress notification overtakes the events of its watch
    target: etcd@3.5.2
    fixed: etcd@3.5.17
    anomalies: [premature progress]
    runtime: simulation
    workload: watch
    nodes: 1
    rate: 200
    time_limit: 3s
    tuning: elections=300ms
    nemesis: none

  - bug: etcd#15271
    link: https://github.com/etcd-io/etcd/issues/15271
    symptom: a watch repeats old events after its node has installed a snapshot
    target: etcd@3.5.2
    fixed: etcd@3.6.14
    anomalies: [subscription went back]
    runtime: simulation
    workload: log
    nodes: 3
    rate: 100
    time_limit: 5s
    op_timeout: 500ms
    tuning: snapshots=10,elections=300ms
    schedule:
      - {at: 1s, for: 2500ms, fault: "partition:n3"}
      - {at: 2500ms, for: 100ms, fault: "kill:n1+n2", lane: 1}

  - bug: etcd#17780
    link: https://github.com/etcd-io/etcd/issues/17780
    symptom: after a crash during a compaction, a revision is used twice
    target: etcd@3.5.2
    fixed: etcd@3.6.14
    anomalies: [offset conflict, offset went back]
    runtime: simulation
    workload: watch
    nodes: 1
    concurrency: 4
    rate: 8
    time_limit: 20s
    op_timeout: 1s
    tuning: compaction=1,elections=300ms
    nemesis: interrupt:one:compact@kvstore_compaction.go:60@kvstore_compaction.go:73
    interval: 1500ms
    fault_duration: 10ms

  - bug: etcd#18055
    link: https://github.com/etcd-io/etcd/issues/18055
    symptom: a node panics if it receives a second snapshot before it has installed the first
    target: etcd@3.6.14
    anomalies: [crash]
    runtime: simulation
    workload: set
    nodes: 3
    rate: 60
    time_limit: 5s
    op_timeout: 250ms
    tuning: snapshots=10,elections=300ms
    schedule:
      - {at: 100ms, for: 1s, fault: "refuse:n3"}
      - {at: 1s, for: 500ms, fault: "stall:n3:20s@etcdserver/server.go:1045", lane: 1}
      - {at: 1300ms, for: 1s, fault: "refuse:n3"}
      - {at: 2s, for: 10ms, fault: "kill:n1+n2", lane: 2}

  - bug: etcd#18089
    link: https://github.com/etcd-io/etcd/issues/18089
    symptom: a watch from the compacted revision skips the delete at that revision
    target: etcd@3.5.2
    fixed: etcd@3.6.14
    anomalies: [skipped record, lost write]
    runtime: simulation
    workload: watch
    nodes: 1
    rate: 100
    time_limit: 5s
    nemesis: admin:one:compact
    interval: 500ms
    fault_duration: 100ms

  - bug: etcd#18667
    link: https://github.com/etcd-io/etcd/issues/18667
    symptom: a transaction that fails on a compacted revision is applied by the other members
    target: etcd@3.6.14
    fixed: etcd@3.7.5
    anomalies: [aborted read]
    runtime: simulation
    workload: list-append
    nodes: 3
    concurrency: 8n
    rate: 36
    time_limit: 15s
    nemesis: slow:n3:100ms + admin:n1:compact
    interval: 200ms
    fault_duration: 195ms

  - bug: etcd#18810
    link: https://github.com/etcd-io/etcd/issues/18810
    symptom: a node panics after a defragmentation has failed on a full disk
    target: etcd@3.5.2
    fixed: etcd@3.6.14
    anomalies: [crash]
    runtime: simulation
    workload: set
    nodes: 1
    rate: 5
    time_limit: 10s
    schedule:
      # The short fault finds the bug. The others last long enough to count as tested on the fixed version.
      - {at: 2s, for: 20ms, fault: "fill:n1"}
      - {at: 2001ms, for: 15ms, fault: "admin:n1:defragment", lane: 1}
      - {at: 4s, for: 1500ms, fault: "admin:n1:defragment", lane: 1}
      - {at: 6s, for: 2s, fault: "fill:n1"}
      - {at: 7500ms, for: 15ms, fault: "admin:n1:defragment", lane: 1}

  - bug: etcd#19179
    link: https://github.com/etcd-io/etcd/issues/19179
    symptom: after a crash during a compaction, a watch skips the delete at the compacted revision
    target: etcd@3.5.17
    fixed: etcd@3.6.14
    anomalies: [skipped record, lost write]
    runs: 30
    runtime: simulation
    workload: watch
    nodes: 1
    rate: 100
    time_limit: 12s
    op_timeout: 1s
    tuning: compaction=1,elections=300ms
    nemesis: interrupt:one:compact:400ms
    interval: 1200ms
    fault_duration: 10ms

  - bug: etcd#20221
    link: https://github.com/etcd-io/etcd/issues/20221
    symptom: a watch on a future revision gets older events after a snapshot
    target: etcd@3.5.17
    fixed: etcd@3.6.14
    anomalies: [record before the start]
    runtime: simulation
    workload: log
    nodes: 3
    rate: 200
    time_limit: 6s
    op_timeout: 500ms
    tuning: snapshots=10,elections=300ms
    nemesis: partition:one
    interval: 2s
    fault_duration: 1s

  - bug: etcd#20271
    link: https://github.com/etcd-io/etcd/issues/20271
    symptom: a defragmentation overwrites the database that a snapshot has just installed
    target: etcd@3.5.17
    fixed: etcd@3.6.14
    anomalies: [crash]
    runtime: simulation
    workload: set
    nodes: 3
    rate: 50
    time_limit: 6s
    op_timeout: 250ms
    tuning: snapshots=10,elections=300ms
    schedule:
      - {at: 100ms, for: 1400ms, fault: "refuse:n3"}
      - {at: 1300ms, for: 1s, fault: "stall:n3:3s@backend/backend.go:555@backend/backend.go:569", lane: 1}
      - {at: 1450ms, for: 3s, fault: "admin:n3:defragment", lane: 2}
      - {at: 4600ms, for: 100ms, fault: "kill:n3"}

  - bug: etcd#20418
    link: https://github.com/etcd-io/etcd/issues/20418
    symptom: a leader that resumes after a pause serves a stale read
    target: etcd@3.5.17
    fixed: etcd@3.6.14
    anomalies: [stale read]
    runs: 30
    runtime: simulation
    workload: register
    nodes: 3
    concurrency: 8n
    keys: 2
    rate: 150
    time_limit: 60s
    op_timeout: 2s
    tuning: links=20ms
    nemesis: pause:leader
    interval: 3500ms
    fault_duration: 2600ms

  - bug: etcd#14571
    link: https://github.com/etcd-io/etcd/issues/14571
    symptom: enabling authentication makes the members inconsistent
    target: etcd@3.5.2
    not_found: "Not run: the client does not use authentication."

  - bug: etcd#17529
    link: https://github.com/etcd-io/etcd/issues/17529
    symptom: a watch that cannot keep up loses events at a compaction
    target: etcd@3.5.2
    not_found: "Three runs stalled the goroutine that sends events, between compactions, and no record was skipped. The bug needs a subscriber that stays 128 responses behind."

  - bug: nats#7549
    link: https://github.com/nats-io/nats-server/issues/7549
    symptom: after one flipped bit in a block file, a replica serves a stream with holes
    target: nats-stream/sync-always@2.14.5
    anomalies: [skipped record, lost write]
    runtime: simulation
    workload: log
    rate: 50
    time_limit: 8s
    schedule:
      - {at: 3s, for: 100ms, fault: "flip:n1:streams/*/msgs/*.blk"}

  - bug: nats-lazy-fsync
    link: https://jepsen.io/analyses/nats-2.12.1
    symptom: a power loss on all nodes loses acknowledged writes (now documented; the fix is a setting)
    target: nats-kv@2.14.5
    fixed: nats-kv/sync-always@2.14.5
    anomalies: [lost write]
    runtime: simulation
    workload: register-once
    require: durable
    rate: 30
    time_limit: 5s
    schedule:
      - {at: 3s, for: 300ms, fault: "unplug:all"}

  - bug: nats#7567
    link: https://github.com/nats-io/nats-server/issues/7567
    symptom: a power loss on one node, while another lags, makes the replicas diverge (the fix is a setting)
    target: nats-stream@2.14.5
    fixed: nats-stream/sync-always@2.14.5
    anomalies: [offset conflict]
    runtime: simulation
    workload: log
    require: ordered-log
    tuning: journal=ordered
    rate: 30
    op_timeout: 1s
    time_limit: 24s
    schedule:
      - {at: 500ms, for: 500ms, fault: "admin:n1:transfer-leadership"}
      - {at: 2s, for: 4s, fault: "stop:n3"}
      - {at: 5s, for: 17s, fault: "pause:n1", lane: 1}
      - {at: 5100ms, for: 500ms, fault: "unplug:n2", lane: 2}

  - bug: nats-2.10.22-crash
    link: https://jepsen.io/analyses/nats-2.12.1
    symptom: a stream is gone after all nodes crash
    target: nats-kv@2.10.22
    fixed: nats-kv@2.14.5
    anomalies: [no recovery]
    runtime: simulation
    workload: register-once
    rate: 20
    time_limit: 20s
    schedule:
      - {at: 3s, for: 300ms, fault: "kill:all"}

  - bug: valkey#579
    link: https://github.com/valkey-io/valkey/issues/579
    symptom: a Redis primary without persistence restarts empty, and its replicas copy it (documented; the fix is a setting)
    target: "redis,appendonly=no,sentinel.down-after-milliseconds=5000"
    fixed: "redis,sentinel.down-after-milliseconds=5000"
    anomalies: [lost write]
    runtime: native
    workload: set
    require: durable
    rate: 50
    time_limit: 4s
    schedule:
      - {at: 2s, for: 100ms, fault: "kill:leader"}

  - bug: nats#7556
    link: https://github.com/nats-io/nats-server/issues/7556
    symptom: a node with a damaged metadata snapshot becomes the leader and deletes the stream everywhere
    target: nats-kv/sync-always@2.10.22
    fixed: nats-kv/sync-always@2.14.5
    anomalies: [no recovery]
    runs: 30
    runtime: simulation
    workload: register-once
    rate: 10
    op_timeout: 1s
    time_limit: 26s
    schedule:
      - {at: 3s, for: 3s, fault: "flip:n1:_meta_/snapshots/*"}
      - {at: 10s, for: 3s, fault: "admin:n2:transfer-meta-leadership"}
      - {at: 14s, for: 3s, fault: "admin:n2:transfer-meta-leadership"}
      - {at: 18s, for: 6s, fault: "admin:n2:transfer-meta-leadership"}

  - bug: nats#7545
    link: https://github.com/nats-io/nats-server/issues/7545
    symptom: membership changes during partitions lose acknowledged writes
    target: nats-stream/sync-always@2.14.5
    not_found: "Three runs of log on five nodes with leave and partitions were valid. The reported loss involved removed servers that returned under their old names; capsize gives them new names, as the NATS manual now requires."
