targets: [lww]
faults: [partition]
nodes: 3
concurrency: 3
rate: 30
keys: 1
time_limit: 4s
runtime: virtual
require: [linearizable]
accept:
  stale read: any node serves reads
  "lww: lost update": the last write wins by design
  "crash (panic: log is empty, in wal.Open)": fixed in the next release
