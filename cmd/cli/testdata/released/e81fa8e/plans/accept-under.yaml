# A nightly plan that accepts a failure under one of its two faults.
targets: [lww]
faults: [partition, kill]
nodes: 3
concurrency: 3
rate: 30
keys: 1
time_limit: 4s
runtime: virtual
require: [linearizable]
accept:
  stale read under partition: any node serves reads
  lost update under partition: the last write wins by design
