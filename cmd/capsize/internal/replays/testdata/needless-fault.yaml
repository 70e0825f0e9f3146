# The pause begins before the first stale read, but followers serve stale reads without it too.
target: raft/local-reads
runtime: simulation
nodes: 3
rate: 400
keys: 2
time_limit: 2s
schedule:
  - {at: 1ms, for: 300ms, fault: "pause:n1"}
