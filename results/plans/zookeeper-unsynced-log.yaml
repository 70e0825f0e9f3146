# A node restarts from a transaction that it has never synced, and later loses it. See docs/evidence/datastores.md.
target: zookeeper
workload: register-once
rate: 50
time_limit: 16s
schedule:
  - {at: 2s, for: 2s, fault: "hang:n1"}
  - {at: 3s, for: 1500ms, fault: "kill:n1", lane: 1}
  - {at: 11s, for: 500ms, fault: "unplug:n1"}
