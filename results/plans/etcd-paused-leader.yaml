# Reproduces https://github.com/etcd-io/etcd/issues/20418: a leader that resumes after a pause serves a stale read.
#
#     capsize run results/plans/etcd-paused-leader.yaml --runs 300 --seed 1 --fail-fast
target: etcd@3.5.17
runtime: simulation
workload: register
nodes: 3
concurrency: 8n
keys: 2
rate: 150
time_limit: 8s
op_timeout: 2s
tuning: links=20ms
schedule:
  - {at: 500ms, for: 2600ms, fault: "pause:leader"}
  - {at: 4s, for: 2600ms, fault: "pause:leader"}
