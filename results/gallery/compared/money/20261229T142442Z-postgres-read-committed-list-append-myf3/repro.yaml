# Repeat the operations and fault schedule of run 20261229T142442Z-postgres-read-committed-list-append-myf3 with:
# capsize run repro.yaml
target: postgres/read-committed
workload: list-append
nodes: 3
concurrency: 2n
rate: 100
keys: 0
time_limit: 21s
op_timeout: 1s
seed: 1
fail_fast: false
require: snapshot-isolation,durable
runtime: containers
schedule:
- at: 4s
  for: 200ms
  fault: kill:leader
  seed: 8301082307532097718
- at: 13s
  for: 4s
  fault: kill:leader
  seed: 1133448004688129539
