# Kills all nodes shortly after a stream is created. NATS 2.10.22 loses the stream; the bug is fixed in 2.10.23.
#   capsize run results/plans/nats-crashes.yaml --image nats:2.10.22
target: nats-kv
workload: register-once
rate: 50
time_limit: 20s
schedule:
  - {at: 3s, for: 300ms, fault: "kill:all"}
