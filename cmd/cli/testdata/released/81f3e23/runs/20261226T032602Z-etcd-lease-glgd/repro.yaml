# The same calls and the same schedule as in 20261226T032602Z-etcd-lease-glgd:
# capsize run repro.yaml
target: etcd
workload: lease
nodes: 3
concurrency: '3'
rate: 30
keys: 2
time_limit: 9s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: containers
schedule:
- at: 1.111353942s
  for: 736.910294ms
  fault: clock:all:+30s
  seed: 8301082307532097718
- at: 2.525066223s
  when: 630ms after clock:all:+30s ends
  for: 614.07278ms
  fault: clock:all:+30s
  seed: 1133448004688129539
- at: 4.629688872s
  for: 594.291024ms
  fault: clock:all:+30s
  seed: 8693711232833732626
- at: 7.004800024s
  for: 736.617158ms
  fault: clock:all:+30s
  seed: 4518215240968047692
