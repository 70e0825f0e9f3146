# Any replica can serve a direct get, so an isolated replica returns stale values.
target: nats-kv/direct-get
workload: register
nemesis: partition:one
nodes: 3
concurrency: 2n
rate: 65
time_limit: 13s
interval: 6s
duration: 4s
op_timeout: 1s
expect: violation
