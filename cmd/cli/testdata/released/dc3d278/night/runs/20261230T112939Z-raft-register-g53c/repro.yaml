# Repeat the operations and fault schedule of run 20261230T112939Z-raft-register-g53c with:
# capsize run repro.yaml
target: raft
workload: register
nodes: 3
concurrency: '3'
rate: 40
keys: 1
time_limit: 3s
op_timeout: 5s
seed: 2
fail_fast: false
runtime: virtual
schedule:
- at: 900ms
  for: 1.8s
  fault: partition:mixed
  seed: 8385215701527044273
program: XGEncP76JOJ3KisX3lI3/4sP6ytsY8NvRXcXKS5V-/dKL3Rx4GMgApOFnYyEmr/ifMmtMtYnLzzj31GvNvf
