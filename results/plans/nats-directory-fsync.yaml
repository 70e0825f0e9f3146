# A node that has just become the leader loses power while another node lags. See docs/evidence/nats-directory-fsync.md.
target: nats-stream/sync-always@2.14.5
runtime: simulation
workload: log
rate: 30
op_timeout: 1s
time_limit: 24s
schedule:
  - {at: 500ms, for: 500ms, fault: "admin:n2:transfer-leadership"}
  - {at: 2s, for: 4s, fault: "stop:n3"}
  - {at: 5s, for: 17s, fault: "pause:n1", lane: 1}
  - {at: 5100ms, for: 500ms, fault: "unplug:n2", lane: 2}
