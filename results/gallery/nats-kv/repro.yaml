# The stream's leader serves reads. An isolated leader keeps serving them for a few seconds.
target: nats-kv
workload: register
nemesis: partition:leader
nodes: 3
concurrency: 2n
rate: 48
time_limit: 18s
interval: 17s
duration: 12s
op_timeout: 1s
expect: violation
