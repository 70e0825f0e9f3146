# Reproduces a known limitation of NATS (docs/evidence/nats-failover.md): a deposed leader serves a client that has already read newer
# values from the new leader.
#
#     capsize run results/plans/nats-failover-reads.yaml --runs 10 --seed 1
expect: violation
target: nats-kv@2.15.4
runtime: simulation
workload: append
nodes: 3
concurrency: 4n
rate: 30
keys: 3
time_limit: 80s
op_timeout: 1s
schedule:
  # Isolate the new leader just before the old leader returns, so that only the old leader responds to the third node.
  - {at: 1s, for: 6.15s, fault: "partition:leader"}
  - {at: 6.85s, for: 2s, fault: "partition:leader", lane: 1}
  - {at: 21s, for: 6.15s, fault: "partition:leader"}
  - {at: 26.85s, for: 2s, fault: "partition:leader", lane: 1}
  - {at: 41s, for: 6.15s, fault: "partition:leader"}
  - {at: 46.85s, for: 2s, fault: "partition:leader", lane: 1}
  - {at: 61s, for: 6.15s, fault: "partition:leader"}
  - {at: 66.85s, for: 2s, fault: "partition:leader", lane: 1}
