# Repeat the operations and fault schedule of run 20261230T112937Z-lww-register-t3zz with:
# capsize run repro.yaml
target: lww
workload: register
nodes: 3
concurrency: '3'
rate: 40
keys: 1
time_limit: 5s
op_timeout: 1s
seed: 1
fail_fast: false
require: linearizable
runtime: virtual
schedule:
- at: 1.25s
  for: 2.5s
  fault: partition:one
  seed: 8301082307532097718
program: XGEncP76JOJ3KisX3lI3/4sP6ytsY8NvRXcXKS5V-/dKL3Rx4GMgApOFnYyEmr/ifMmtMtYnLzzj31GvNvf
