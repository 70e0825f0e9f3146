# Paced faults in a schedule.
target: raft
runtime: virtual
nodes: 3
concurrency: 3
rate: 10
keys: 1
time_limit: 30s
seed: 1
schedule:
  - {at: 1s, for: 10s, fault: "partition:leader", paced: true}
  - {at: 5s, for: 1s, fault: "unplug:all", paced: true, optional: true}
