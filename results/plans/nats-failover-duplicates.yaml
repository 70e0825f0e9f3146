# Reproduces an open bug in NATS (docs/evidence/nats-failover.md): a write that was published once is stored twice, and its second copy
# overwrites newer acknowledged writes.
#
#     capsize run results/plans/nats-failover-duplicates.yaml --runs 10 --seed 1
expect: violation
target: nats-kv@2.15.4
runtime: simulation
workload: register
nodes: 3
rate: 14
time_limit: 125s
op_timeout: 250ms
schedule:
  # The 450 ms between two partitions let the old leader catch up, while copies of writes often still wait for a TCP retransmission.
  - {at: 1s, for: 6.15s, fault: "partition:leader"}
  - {at: 7.6s, for: 9.3s, fault: "partition:leader"}
  - {at: 26s, for: 6.15s, fault: "partition:leader"}
  - {at: 32.6s, for: 9.3s, fault: "partition:leader"}
  - {at: 51s, for: 6.15s, fault: "partition:leader"}
  - {at: 57.6s, for: 9.3s, fault: "partition:leader"}
  - {at: 76s, for: 6.15s, fault: "partition:leader"}
  - {at: 82.6s, for: 9.3s, fault: "partition:leader"}
  - {at: 101s, for: 6.15s, fault: "partition:leader"}
  - {at: 107.6s, for: 9.3s, fault: "partition:leader"}
