# A nightly plan whose tests have a fault duration and the simulation in their names.
targets: [lww]
faults: [partition]
nodes: 3
concurrency: 3
rate: 30
keys: 1
time_limit: 4s
interval: 2s
fault_duration: 1500ms
runtime: simulation
require: [linearizable]
accept:
  stale read: any node serves reads
