# A follower that starts with its clock ahead deletes keys that appear expired, and never recovers them. It may later become the leader.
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
