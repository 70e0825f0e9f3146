run: "{here}/counter split"
show: ["{here}"]
runtime: simulation
seed: 1
build: cc -O1 -pthread -o counter counter.c
speaks: http
workload: counter
concurrency: 8
keys: 1
rate: 400
time_limit: 3s
failover: 100ms
nemesis: none
