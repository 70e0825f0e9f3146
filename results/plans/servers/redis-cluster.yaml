# Use this plan to test your own build of Redis. For a released version, the built-in target redis/cluster needs no plan. Expect lost writes,
# because Redis replicates asynchronously. The faults last 7 s because a partition must last about twice the node timeout to cause a failover.
# To run this plan in containers, replace {ip} with {name}, and use an image that has a shell for the formed script.
run: redis-server --protected-mode no --cluster-enabled yes --cluster-node-timeout 3000 --repl-diskless-sync-delay 0
formed: redis-cli --cluster create {all-spaced:{ip}:6379} --cluster-replicas 1 --cluster-yes
speaks: redis
nodes: 6
workload: set
nemesis: partition:leader
fault_duration: 7s
interval: 9s
rate: 300
