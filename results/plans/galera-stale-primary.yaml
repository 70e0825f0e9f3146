# A node that has missed writes becomes the primary component when the others restart. See docs/evidence/datastores.md.
target: mariadb
workload: set
rate: 10
time_limit: 60s
schedule:
  - {at: 2s, for: 16s, fault: "partition:n3"}
  - {at: 15s, for: 6s, fault: "kill:n2", lane: 1}
  - {at: 15s, for: 25s, fault: "kill:n1", lane: 2}
