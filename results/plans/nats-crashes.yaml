# Crashes in quick succession, after which a stream of NATS 2.10.22 may be gone:
#   capsize run results/plans/nats-crashes.yaml --image nats:2.10.22 --runs 10
target: nats-kv
workload: register-once
nemesis: kill:one,kill:majority,kill:all
rate: 50
time_limit: 45s
interval: 2s
fault_duration: 300ms
