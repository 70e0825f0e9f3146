run: python3 {here}/workers.py cache
show: ["{here}"]
runtime: simulation
seed: 1
speaks: http
rate: 40
time_limit: 7s
failover: 100ms
workload: set
concurrency: 8
nemesis: none
