run: python3 {here}/graceful.py
show: ["{here}"]
runtime: simulation
seed: 1
speaks: http
rate: 40
time_limit: 7s
failover: 100ms
workload: set
nemesis: stop
interval: 2s
fault_duration: 400ms
