# Repeat the operations and fault schedule of run 20261230T113036Z-redis-server-set-rb7h with:
# capsize run repro.yaml --allow-command
target: redis-server
run:
- redis-server
- --protected-mode
- 'no'
- --appendonly
- 'yes'
- --appendfsync
- 'no'
- --dir
- '{data}'
speaks: redis
workload: set
nodes: 1
concurrency: '2'
rate: 30
keys: 0
time_limit: 4s
op_timeout: 1s
seed: 2
fail_fast: false
runtime: virtual
schedule:
- at: 1.2s
  for: 2.4s
  fault: unplug:all
  seed: 8385215701527044273
program: XGEncP76JOJ3KisX3lI3/4sP6ytsY8NvRXcXKS5V-/dKL3Rx4GMgApOFnYyEmr/ifMmtMtYnLzzj31GvNvf+c2f35b59cb22f17cdfdef50b18a6b273a0044c4c981eb210ef57ffcac44c2610
no_contract: false
