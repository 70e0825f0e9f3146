# The same calls and the same schedule as in 20261226T032528Z-postgres-repeatable-read-list-append-c42q:
# capsize run repro.yaml
target: postgres/repeatable-read
workload: list-append
nemesis: none
nodes: 1
concurrency: '3'
rate: 40
keys: 2
time_limit: 3s
op_timeout: 1s
interval: 1.5s
fault_duration: 800ms
seed: 1
fail_fast: false
runtime: containers
