# Reproduces an open bug in etcd (docs/evidence/etcd.md): a follower that loses power soon after it has installed a snapshot restarts
# with its old database, and serves requests without the writes that the snapshot contained.
#
#     capsize run results/plans/etcd-snapshot.yaml --runs 10
expect: violation
target: etcd@3.7.5
runtime: simulation
workload: register-once
without: [cas] # so that the first anomaly is a read that misses a write
nodes: 3
rate: 80
time_limit: 6s
op_timeout: 500ms
tuning: snapshots=10
schedule:
  # Keep n3 down until the leader has discarded the log entries that n3 needs. The leader then sends a snapshot.
  - {at: 200ms, for: 3s, fault: "kill:n3"}
  # Cut the power after n3 has closed its old database, and before n3 saves a snapshot of its own.
  - {at: 3500ms, for: 300ms, fault: "unplug:n3"}
