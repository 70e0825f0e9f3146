# go-redis sends a command again that got no answer, and a server that was frozen executes both.
target: redis/driver
workload: append
nodes: 3
rate: 100
time_limit: 12s
expect: violation
schedule:
  - {at: 2s, for: 7s, fault: "pause:all"}
