# Redis runs through all its spare addresses, and gets the second during a partition. nginx keeps running while the application moves.
- {at: 1s, for: 1500ms, fault: "move:redis"}
- {at: 4s, for: 4s, fault: "partition:nginx,app|redis", lane: 1}
- {at: 4500ms, for: 500ms, fault: "move:redis"}
- {at: 9s, for: 500ms, fault: "move:redis"}
- {at: 11s, for: 500ms, fault: "move:all"}
# A move takes longer on a busy host, so the last one waits for the others, and the load ends after it.
- {at: 15s, for: 500ms, fault: "move:app", paced: true}
