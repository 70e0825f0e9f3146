# The same calls and the same schedule as in 20261226T032515Z-valkey-lease-vdua:
# capsize run repro.yaml
target: valkey
workload: lease
nodes: 3
concurrency: '3'
rate: 40
keys: 2
time_limit: 6s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: containers
schedule:
- at: 833.515456ms
  when: 821ms after leader changes
  for: 842.183193ms
  fault: clock:all:+30s
  seed: 8301082307532097718
- at: 1.893799666s
  when: 176ms after clock:all:+30s ends
  for: 701.797463ms
  fault: clock:all:+30s
  seed: 1133448004688129539
- at: 3.472266653s
  when: 845ms after clock:all:+30s ends
  for: 679.189741ms
  fault: clock:all:+30s
  seed: 8693711232833732626
