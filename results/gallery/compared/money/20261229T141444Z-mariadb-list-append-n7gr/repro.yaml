# Repeat the operations and fault schedule of run 20261229T141444Z-mariadb-list-append-n7gr with:
# capsize run repro.yaml
target: mariadb
workload: list-append
nodes: 3
concurrency: 2n
rate: 100
keys: 0
time_limit: 19s
op_timeout: 1s
seed: 1
fail_fast: false
require: snapshot-isolation,durable
runtime: containers
schedule:
- at: 3s
  for: 10s
  fault: partition:one
  seed: 8301082307532097718
