# A follower that starts with its clock ahead deletes what seems too old, and nothing brings it back. Later it may lead.
target: nats-kv/ttl
workload: register-once
nodes: 3
rate: 50
time_limit: 28s
expect: violation
schedule:
  - {at: 3900ms, for: 9s, fault: "clock:n2:+1h", lane: 1}
  - {at: 4s, for: 3s, fault: "stop:n2"}
  - {at: 16s, for: 1s, fault: "kill:n1+n3"}
