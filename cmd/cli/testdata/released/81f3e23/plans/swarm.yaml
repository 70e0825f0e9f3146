# The keys of a plan and of a schedule that this release added.
target: raft
runtime: virtual
tuning: election=200ms,snapshots=8
env: {LOG_LEVEL: debug}
time_limit: 4s
schedule:
  - {at: 500ms, for: 1s, until: 100ms after leader changes, fault: "stagger:leader"}
  - {at: 1s, when: 1.5ms before leader changes, for: 300ms, fault: "kill:leader", lane: 1, optional: true}
