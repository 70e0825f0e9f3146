# Repeat the operations and fault schedule of run 20261227T095118Z-mariadb-list-append-d3y4 with:
# capsize run repro.yaml
target: mariadb
workload: list-append
nodes: 3
concurrency: 2n
rate: 100
keys: 0
time_limit: 39s
op_timeout: 1s
seed: 1
fail_fast: false
require: snapshot-isolation,durable
runtime: containers
schedule:
- at: 3s
  for: 30s
  fault: partition:one
  seed: 8301082307532097718
