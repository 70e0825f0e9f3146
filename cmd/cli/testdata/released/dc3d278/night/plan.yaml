targets: [raft, raft/local-reads]
faults: [partition]
nodes: 3
concurrency: 3
rate: 40
keys: 1
time_limit: 3s
runtime: virtual
