# A deposed NATS leader needs more than a second to discard each entry that it could not commit. That replica is
# slow, but not stuck, so the run is no violation. See docs/evidence/nats-slow-catchup.md.
target: nats-kv@2.15.4
runtime: simulation
workload: register
nodes: 3
rate: 100
time_limit: 40s
op_timeout: 500ms
schedule:
  - {at: 3s, for: 30s, fault: "refuse:leader"}
