# Repeat the operations and fault schedule of run 20261229T144415Z-etcd-register-once-vh2s with:
# capsize run repro.yaml
target: etcd
workload: register-once
nodes: 3
regions: 1+1+1:70ms
concurrency: 2n
rate: 200
keys: 0
time_limit: 28s
op_timeout: 1.7s
seed: 3
fail_fast: false
require: durable
runtime: containers
schedule:
- at: 6s
  for: 16s
  fault: partition:region
  seed: 353724227037019442
