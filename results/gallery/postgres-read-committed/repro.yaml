# At read committed, the default isolation level, each statement uses a separate snapshot.
target: postgres/read-committed
workload: list-append
nodes: 1
rate: 250
time_limit: 6s
concurrency: 12
keys: 3
expect: violation
schedule:
  - {at: 2s, for: 1s, fault: "kill:one"}
