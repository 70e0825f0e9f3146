# Reproduces an open bug in NATS (docs/findings/nats-failover.md): a write that was published once is stored twice, and its second copy
# overwrites newer acknowledged writes.
#
#     capsize run results/plans/nats-failover-duplicates.yaml --runs 10 --seed 1
expect: violation
target: nats-kv@2.15.4
runtime: virtual
workload: register
nodes: 3
rate: 14
time_limit: 115s
op_timeout: 250ms
schedule:
  # The 450 ms between two partitions let the old leader catch up, while copies of writes often still wait for a TCP retransmission.
  - {at: 1s, for: 9.3s, fault: "partition:leader"}
  - {at: 10.75s, for: 9.3s, fault: "partition:leader"}
  - {at: 24s, for: 9.3s, fault: "partition:leader"}
  - {at: 33.75s, for: 9.3s, fault: "partition:leader"}
  - {at: 47s, for: 9.3s, fault: "partition:leader"}
  - {at: 56.75s, for: 9.3s, fault: "partition:leader"}
  - {at: 70s, for: 9.3s, fault: "partition:leader"}
  - {at: 79.75s, for: 9.3s, fault: "partition:leader"}
  - {at: 93s, for: 9.3s, fault: "partition:leader"}
  - {at: 102.75s, for: 9.3s, fault: "partition:leader"}
