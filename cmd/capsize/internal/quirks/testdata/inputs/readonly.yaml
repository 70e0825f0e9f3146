run: python3 {here}/readonly.py
show: ["{here}"]
runtime: simulation
seed: 1
speaks: http
workload: set
rate: 20
schedule: [{at: 3s, for: 1s, fault: kill}]
