run: python3 {here}/unreadable.py
show: ["{here}"]
runtime: simulation
seed: 1
speaks: http
rate: 40
time_limit: 7s
failover: 100ms
workload: register-once
without: [cas]
no_contract: true
nemesis: unplug
interval: 2s
fault_duration: 400ms
