# Reproduces an open bug in hashicorp/raft (docs/evidence/hashicorp-raft.md): a follower commits entries that it never compared with
# the leader's log. The nodes diverge with nearly every seed, and clients get wrong responses with about half of the seeds:
#
#     capsize run results/plans/raft-stale-commit.yaml --seed 1
expect: violation
target: raft/as-published
runtime: simulation
workload: append
nodes: 3
concurrency: 5n
rate: 200
keys: 2
time_limit: 6s
op_timeout: 500ms
tuning: election=400ms,disks=30ms
schedule:
  # Isolate the leader during a disk write, so that its new entries reach no other node.
  # The next leader's requests to the isolated node fail, so the next leader backs off.
  - {at: 300ms, for: 250ms, fault: "hang:leader", lane: 1}
  - {at: 500ms, for: 4s, until: 1.1s after leader changes, fault: "refuse:leader"}
  # Block the new leader's first disk write until its backoff is long. The backoff then starts with an outdated last index.
  - {at: 551ms, when: 0s after leader changes, for: 1.1s, fault: "hang:leader", lane: 1, optional: true}
  # By now the old leader has applied its stale entries. Force an election: if the old leader wins, clients read those entries.
  - {at: 4501ms, when: 1s after refuse:leader ends, for: 2s, fault: "partition:leader", lane: 2, optional: true}
