run: python3 {here}/corrupt.py
show: ["{here}"]
runtime: simulation
seed: 1
speaks: http
rate: 40
time_limit: 7s
failover: 100ms
workload: set
schedule: [{at: 5s, for: 1s, fault: kill}]
