# After a sync, a follower has every write that the leader had committed.
target: zookeeper/sync-read
workload: register
nemesis: pause,kill
nodes: 3
concurrency: 2n
rate: 65
time_limit: 12s
interval: 6s
duration: 2s
