run: node {here}/garbled.js
show: ["{here}"]
runtime: simulation
seed: 1
rate: 40
time_limit: 7s
failover: 100ms
workload: append
nemesis: none
port: 9000
protos: [kv.proto]
calls:
  list.read: 'GRPC /kv.KV/Get {"key": "{key}"} -> .value'
  append: 'GRPC /kv.KV/Add {"key": "{key}", "value": "{value}"}'
