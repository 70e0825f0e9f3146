# Repeat the operations and fault schedule of run 20261228T065552Z-redis-set-j3h5 with:
# capsize run repro.yaml
target: redis
workload: set
nodes: 3
concurrency: '3'
rate: 30
keys: 1
time_limit: 6s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: native
schedule:
- at: 833.515456ms
  when: 821ms after leader changes
  for: 954.255789ms
  fault: clock:leader
  seed: 8301082307532097718
- at: 1.893799666s
  when: 87ms after clock:leader ends
  for: 1.184283219s
  fault: unplug:all
  seed: 1133448004688129539
- at: 3.20966991s
  when: 69ms after unplug:all ends
  for: 979.037488ms
  fault: clock:one
  seed: 8693711232833732626
- at: 4.483150675s
  when: 185ms after clock:one ends
  for: 705.830308ms
  fault: unplug:all
  seed: 4518215240968047692
