# Reproduces an open bug in NATS (docs/evidence/nats-failover.md): after a partition heals, the deposed leader rejects a conditional
# write that the new leader stores.
#
#     capsize run results/plans/nats-failover.yaml --runs 10 --seed 1
expect: violation
target: nats-kv@2.15.4
runtime: simulation
workload: append
nodes: 3
rate: 30
keys: 3
time_limit: 64s
op_timeout: 250ms
schedule:
  # After 6.3 s, there is often a new leader, and the old leader has not stepped down yet. The connections that carry Raft messages have
  # usually just retransmitted in vain, so they stay silent for six seconds longer than some connections that carry writes.
  - {at: 1s, for: 6.3s, fault: "partition:leader"}
  - {at: 17s, for: 6.3s, fault: "partition:leader"}
  - {at: 33s, for: 6.3s, fault: "partition:leader"}
  - {at: 49s, for: 6.3s, fault: "partition:leader"}
