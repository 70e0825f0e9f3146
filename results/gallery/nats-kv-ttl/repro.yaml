# A replica whose clock is ahead deletes what seems too old, and nothing brings it back. Later it may lead.
target: nats-kv/ttl
workload: register-once
nodes: 3
rate: 60
time_limit: 18s
expect: violation
schedule:
  - {at: 0s, for: 5s, fault: "clock:n2:+1h"}
  - {at: 7s, for: 1s, fault: "kill:n1+n3"}
