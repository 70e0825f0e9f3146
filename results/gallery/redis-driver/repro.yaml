# go-redis retries a command that timed out, and a server that was paused then executes both copies.
target: redis/driver
workload: append
nodes: 3
rate: 100
time_limit: 12s
expect: violation
schedule:
  - {at: 2s, for: 7s, fault: "pause:all"}
