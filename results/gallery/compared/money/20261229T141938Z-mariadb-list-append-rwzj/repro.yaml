# Repeat the operations and fault schedule of run 20261229T141938Z-mariadb-list-append-rwzj with:
# capsize run repro.yaml
target: mariadb
workload: list-append
nodes: 3
concurrency: 2n
rate: 100
keys: 0
time_limit: 1m12s
op_timeout: 3s
seed: 1
fail_fast: false
require: snapshot-isolation,durable
runtime: containers
schedule:
- at: 4s
  for: 1s
  fault: unplug:all
  seed: 8301082307532097718
- at: 38.5s
  for: 1s
  fault: unplug:all
  seed: 1133448004688129539
