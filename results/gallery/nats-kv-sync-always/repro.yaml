# Every write is fsynced before it is acknowledged, so killing all nodes at once loses no writes.
target: nats-kv/sync-always
workload: set
nemesis: kill:all
nodes: 3
concurrency: 2n
rate: 36
time_limit: 24s
interval: 12s
duration: 1s
