run: python3 {here}/segfault.py
show: ["{here}"]
runtime: simulation
seed: 1
speaks: http
rate: 40
time_limit: 7s
failover: 100ms
workload: set
nemesis: none
