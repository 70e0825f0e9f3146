# All nodes crash after a stream was made. NATS 2.10.22 then forgets the stream; 2.10.23 does not.
#   capsize run results/plans/nats-crashes.yaml --image nats:2.10.22
target: nats-kv
workload: register-once
rate: 50
time_limit: 20s
schedule:
  - {at: 3s, for: 300ms, fault: "kill:all"}
