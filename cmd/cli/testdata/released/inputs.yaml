# Commands that a release ran, each with the exit code that it had there. TestReleasedInputsKeepTheirExitCodes runs them again.
#
#   release  the program that gave the exit code
#   dir      is copied, and the command runs in the copy; its plans count as trusted
#   images   the built-in targets whose images it needs; they put it in the system tier, which also has the image of Python
#   prints   patterns that today's output must match, so that the exit code has the right cause

# Stored plans
- {release: 5fc474b, exit: 0, dir: f596ec7/plans, run: capsize run raft.yaml --runtime simulation --seed 1}
- {release: 5fc474b, exit: 0, dir: 81f3e23/plans, run: capsize run swarm.yaml --rate 30 --seed 1}
- {release: 5fc474b, exit: 1, dir: 5fc474b/plans, run: capsize nightly accept.yaml --runs 4 --jobs 1, prints: [Accepted in lww]}
- {release: e81fa8e, exit: 0, dir: e81fa8e/plans, run: capsize run paced.yaml}
- {release: e81fa8e, exit: 1, dir: e81fa8e/plans, run: capsize nightly accept-under.yaml --runs 2 --jobs 1, prints: [stale read under kill]}
- {release: '9441045', exit: 1, dir: 9441045/plans, run: capsize nightly spelled.yaml --runs 4 --jobs 1, prints: [Accepted in lww]}

# Applications
- {release: '9441045', exit: 1, dir: 9441045/project, images: [redis], prints: [a word stays],
   run: "capsize run tests.yaml --nemesis kill:all --time-limit 8s --runtime simulation --seed 1"}
- {release: '9441045', exit: 1, dir: 9441045/project, images: [redis], prints: [stayed down],
   run: "capsize run fragile.yaml --nemesis kill:db --time-limit 20s --runtime simulation --seed 1"}
- {release: 5fc474b, exit: 1, dir: 5fc474b/inputs, images: [redis], prints: [acknowledged writes were lost],
   run: capsize run memory.compose.yaml --runtime simulation --seed 1}
- {release: e81fa8e, exit: 1, dir: 5fc474b/inputs, images: [redis], prints: [home survives db],
   run: capsize run home.yaml --runtime simulation --seed 1}
- {release: e81fa8e, exit: 0, dir: e81fa8e/project, images: [redis], prints: ["with home=GET /"],
   run: "capsize run capsize.yaml --nemesis kill:db --rate 5 --time-limit 10s --runtime simulation --seed 1"}
- {release: e81fa8e, exit: 1, dir: e81fa8e/project, images: [redis], prints: [orders are stored twice],
   run: "capsize run trusted.yaml --nemesis pause:db --time-limit 15s --runtime simulation --seed 1"}

# Time limits that are too short for the standard faults
- {release: 5fc474b, exit: 0, dir: 5fc474b/inputs, images: [redis],
   run: capsize run settings.yaml --runtime simulation --seed 1}
- {release: 5fc474b, exit: 0, dir: 5fc474b/inputs, images: [redis],
   run: capsize run replicas.compose.yaml --time-limit 15s --runtime simulation --seed 1}

# Compose keys that are not honoured
- {release: 5fc474b, exit: 0, dir: 5fc474b/inputs, images: [redis], prints: ['tty \(cache\)'],
   run: capsize run tty.compose.yaml --nemesis none --time-limit 2s --seed 1 --runtime simulation}
- {release: 5fc474b, exit: 0, dir: 5fc474b/inputs, images: [redis], prints: ['tty \(cache\)'],
   run: capsize run tty.compose.yaml --nemesis none --time-limit 2s --seed 1 --runtime native}
- {release: 5fc474b, exit: 0, dir: 5fc474b/inputs, images: [redis], prints: [cpu_quota, cpu_shares, cpuset, dns, tmpfs, sysctls],
   run: capsize run engine-keys.compose.yaml --nemesis none --time-limit 2s --seed 1 --runtime simulation}
- {release: 5fc474b, exit: 0, dir: 5fc474b/inputs, images: [redis], prints: [without its cpuset],
   run: capsize run engine-keys.compose.yaml --nemesis none --time-limit 2s --seed 1 --runtime containers}
- {release: 5fc474b, exit: 0, dir: 5fc474b/inputs, images: [redis], prints: [mac_address, post_start with privileged],
   run: capsize run other-keys.compose.yaml --nemesis none --time-limit 2s --seed 1 --runtime simulation}
- {release: 5fc474b, exit: 0, dir: 5fc474b/inputs, images: [redis], prints: [mac_address, post_start with privileged],
   run: capsize run other-keys.compose.yaml --nemesis none --time-limit 2s --seed 1 --runtime containers}
- {release: 5fc474b, exit: 0, dir: 5fc474b/inputs, images: [redis], prints: ['platform \(cache\)'],
   run: docker save capsize-standin/redis -o redis.tar; capsize run platform.compose.yaml --nemesis none --time-limit 2s --seed 1 --runtime simulation}
- {release: 5fc474b, exit: 0, dir: 5fc474b/inputs, images: [redis], prints: [without its platform],
   run: docker save capsize-standin/redis -o redis.tar; capsize run platform.compose.yaml --nemesis none --time-limit 2s --seed 1 --runtime containers}
