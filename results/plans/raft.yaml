# Tests capsize's own Raft service, which must stay correct under all of these workloads and faults.
targets: [raft]
workloads: [register, append, queue, list-append]
faults: [partition, pause, kill, "kill:all", "partition,pause,kill"]
time_limit: 10s
interval: 3s
duration: 2s
