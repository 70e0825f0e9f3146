# The standbys lose contact with the primary, and keep serving reads from their last state.
target: postgres/standby-reads
workload: list-append
nodes: 3
rate: 120
time_limit: 9s
op_timeout: 300ms
schedule:
  - {at: 3s, for: 3s, fault: "partition:leader"}
expect: violation
