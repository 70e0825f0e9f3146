# Repeat the operations and fault schedule of run 20261229T141737Z-postgres-patroni-list-append-dclk with:
# capsize run repro.yaml
target: postgres/patroni
workload: list-append
nodes: 3
concurrency: 2n
rate: 100
keys: 0
time_limit: 48s
op_timeout: 1s
seed: 3
fail_fast: false
require: snapshot-isolation,durable
runtime: containers
schedule:
- at: 3s
  for: 30s
  fault: partition:leader
  seed: 353724227037019442
