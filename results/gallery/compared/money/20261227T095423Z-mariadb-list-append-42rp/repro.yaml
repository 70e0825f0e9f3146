# Repeat the operations and fault schedule of run 20261227T095423Z-mariadb-list-append-42rp with:
# capsize run repro.yaml
target: mariadb
workload: list-append
nodes: 3
concurrency: 2n
rate: 100
keys: 0
time_limit: 39s
op_timeout: 1s
seed: 3
fail_fast: false
require: snapshot-isolation,durable
runtime: containers
schedule:
- at: 3s
  for: 30s
  fault: partition:one
  seed: 353724227037019442
