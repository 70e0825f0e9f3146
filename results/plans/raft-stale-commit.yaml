# An open bug of hashicorp/raft: a follower commits entries that it never compared with the leader's (docs/hashicorp-raft.md).
# The nodes diverge with nearly every seed, and clients get wrong responses with about half of them:
#
#     capsize run results/plans/raft-stale-commit.yaml --seed 1
expect: violation
target: raft/as-published
runtime: virtual
workload: append
nodes: 3
concurrency: 5n
rate: 200
keys: 2
time_limit: 6s
op_timeout: 500ms
tuning: election=400ms,disks=30ms
schedule:
  # The leader is partitioned during a write, whose entries then reach no other node. Requests to it fail, so the next leader backs off.
  - {at: 300ms, for: 250ms, fault: "hang:leader", lane: 1}
  - {at: 500ms, for: 4s, until: 1.1s after leader changes, fault: "refuse:leader"}
  # The next leader's first write stalls until it is in a long backoff, with the last index from before that write.
  - {at: 551ms, when: 0s after leader changes, for: 1.1s, fault: "hang:leader", lane: 1}
  # By now the old leader has applied its stale entries. If it wins this election, clients read them.
  - {at: 4501ms, when: 1s after refuse:leader ends, for: 2s, fault: "partition:leader", lane: 2}
