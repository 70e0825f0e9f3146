# Repeat the operations and fault schedule of run 20270101T135805Z-sessions-set-2byl with:
# capsize run repro.yaml --allow-command
target: sessions
speaks: redis
failover: 2s
compose:
- compose.yaml
omit:
- dashboard
connect:
- primary:6379
- replica:6379
members:
- primary
- replica
workload: set
nodes: 2
concurrency: '2'
rate: 20
keys: 0
time_limit: 6s
op_timeout: 1s
seed: 3
fail_fast: false
runtime: containers
env:
- REGION=east
schedule:
- at: 1.8s
  for: 3.24914818s
  fault: unplug:all
  seed: 353724227037019442
no_contract: false
