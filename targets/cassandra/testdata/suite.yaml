# The cases for the shared tests. internal/testing/datastoretest describes the keys.
ports:
  - name: the native transport
    replies: {'\x04\x00\x00\x01\x05': '\x84\x00\x00\x01\x06\x00\x00\x00\x02\x00\x00'}
    for_clients: true
  - {name: an echo, replies: {'\x04\x00\x00\x01\x05': '\x04\x00\x00\x01\x05\x00\x00\x00\x00'}}

options:
  - {target: "cassandra,phi_convict_threshold=12", tuning: none, replaced: "phi_convict_threshold: 5", want: "phi_convict_threshold: 12"}
  - {target: "cassandra,commitlog_sync=group", tuning: none, replaced: commitlog_sync_period, want: "commitlog_sync: group"}
reserved: ["cassandra,commitlog_directory=/tmp", "cassandra,authenticator=Own", "cassandra,table.compaction.class=Own"]
configuration:
  cassandra/serial-v2: ["cassandra.yaml: paxos_variant: v2", "clients: reads at SERIAL"]
  cassandra/one,table.gc_grace_seconds=5: ["CREATE TABLE: gc_grace_seconds = 5", "clients: reads and writes at ONE"]
failover:
  cassandra: 16s
  cassandra,phi_convict_threshold=8: 22s
excluding: [cassandra, cassandra/one, cassandra/fsync, cassandra/serial]

trials:
  - run: cassandra/serial-v2 --nemesis none --rate 30
projects:
  - name: cassandra
    target: cassandra
    unsafe: COMMITLOG_SYNC=periodic
    setting: commitlog_sync
    schedule: &powerloss "- {at: 15s, for: 1s, fault: 'unplug:all'}" # after the compactions that the new schema causes
    flags: [--require, durable]
    time_limit: 20s
    violation: lost
    slow: true
supervised: [cassandra]

anomalies:
  - target: cassandra
    control: cassandra/serial
    schedule: "- {at: 1s, for: 3s, fault: 'clock:n1:-5s'}"
    flags: [--time-limit, 4s, --workload, register, --keys, "20"]
    shows: lost write
    quick: true
  # Two writes must each be on only one replica while two reads run. Without latency between the nodes, few runs have such a moment.
  - target: cassandra
    control: cassandra/serial
    schedule: "- {at: 0s, for: 5s, fault: 'slow:all:20ms'}"
    flags: [--time-limit, 6s, --workload, set, --keys, "1", --rate, "200", --concurrency, 4n, --require, linearizable]
    shows: incompatible orders
  - target: cassandra/one
    control: cassandra
    schedule: "- {at: 2s, for: 18s, fault: 'partition:n1'}"
    flags: [--time-limit, 22s]
    shows: stale read
    log: is now DOWN
  - target: cassandra
    control: cassandra/fsync
    schedule: *powerloss
    flags: [--time-limit, 18s, --workload, set, --require, durable]
    shows: lost write
    log: Replaying
  - target: cassandra
    control: cassandra/fsync
    schedule: "- {at: 15s, for: 1s, fault: 'kill:all'}"
    flags: [--time-limit, 18s, --workload, set, --nodes, "1", --rate, "200", --require, durable]
    shows: lost write
    log: Replaying
  # The vendor documents both losses, so together they are no violation. The table also outgrows the driver's first page of results.
  - control: cassandra
    schedule: |
      - {at: 15s, for: 1s, fault: "unplug:all"}
      - {at: 45s, for: 1s, fault: "kill:all"}
    flags: [--time-limit, 48s, --workload, set, --nodes, "1", --rate, "200"]
    tolerates: [lost write, vanished write, missed own write, non-monotonic read, incompatible orders]
  # The hints expire with the tombstones, and the compactions purge those.
  - target: cassandra,table.gc_grace_seconds=2,table.memtable_flush_period_in_ms=2000
    control: cassandra,table.memtable_flush_period_in_ms=2000
    schedule: "- {at: 4s, for: 18s, fault: 'partition:n1'}"
    flags: [--time-limit, 24s, --workload, register-deletes]
    shows: lost delete
    log: Compacted
  # About one in six of these power losses leaves zeros at the end of the compaction's log. A kill at the same moment loses nothing.
  - target: &compacting cassandra/serial-v2,table.memtable_flush_period_in_ms=300
    control: *compacting
    control_schedule: |
      - &compaction {at: 2s, when: "30ms after node logs Deleting sstable: /data/data/capsize", for: 100ms, fault: kill, optional: true}
      - {<<: *compaction, at: 4s}
      - {<<: *compaction, at: 6s}
    schedule: |
      - &compaction {at: 2s, when: "30ms after node logs Deleting sstable: /data/data/capsize", for: 100ms, fault: unplug, optional: true}
      - {<<: *compaction, at: 4s}
      - {<<: *compaction, at: 6s}
      - {<<: *compaction, at: 8s}
      - {<<: *compaction, at: 10s}
      - {<<: *compaction, at: 12s}
      - {<<: *compaction, at: 14s}
      - {<<: *compaction, at: 16s}
      - {<<: *compaction, at: 18s}
      - {<<: *compaction, at: 20s}
    flags: [--time-limit, 26s, --nodes, "1", --rate, "10", --tuning, "disks=30ms,journal=ordered"]
    shows: crash
    known_bug: Cassandra cannot restart after an interrupted compaction (CASSANDRA-21673)
  # No increment may be applied twice or lost, although hints and the commit log are replayed.
  - control: cassandra/fsync
    schedule: &mixed |
      - {at: 1s, for: 6s, fault: "partition:n1"}
      - {at: 10s, for: 1s, fault: "kill:n2"}
    flags: [--time-limit, 20s, --workload, counter]
  - control: cassandra/serial-v2
    schedule: *mixed
    flags: [--time-limit, 20s, --workload, register]
