# Repeat the operations and fault schedule of run 20261230T112919Z-raft-local-reads-register-74k2 with:
# capsize run repro.yaml
target: raft/local-reads
workload: register
nodes: 3
concurrency: '3'
rate: 40
keys: 1
time_limit: 3s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: virtual
schedule:
- at: 900ms
  for: 1.8s
  fault: partition:mixed
  seed: 8301082307532097718
program: XGEncP76JOJ3KisX3lI3/4sP6ytsY8NvRXcXKS5V-/dKL3Rx4GMgApOFnYyEmr/ifMmtMtYnLzzj31GvNvf
