# Repeat the operations and fault schedule of run 20261229T134750Z-redis-wait-fsync-register-once-2t5p with:
# capsize run repro.yaml
target: redis/wait-fsync
workload: register-once
nodes: 3
concurrency: 2n
rate: 200
keys: 0
time_limit: 16s
op_timeout: 500ms
seed: 7
fail_fast: false
require: read-your-writes,durable
runtime: virtual
tuning: journal=ordered
schedule:
- at: 1.534737712s
  for: 23.329629ms
  fault: kill:one
  seed: 2021600451165775866
  optional: true
- at: 3.963881328s
  for: 25.433452ms
  fault: kill:one
  seed: 9103765610299596415
  optional: true
- at: 5.455120422s
  for: 24.76645ms
  fault: kill:one
  seed: 5617622328931096036
  optional: true
- at: 7.896765877s
  for: 25.739863ms
  fault: kill:one
  seed: 2006422520616331915
  optional: true
- at: 9.743792079s
  for: 18.638046ms
  fault: kill:one
  seed: 921230892231500033
  optional: true
- at: 11.902003423s
  for: 25.159688ms
  fault: kill:one
  seed: 5900241509395248675
  optional: true
- at: 13.794878525s
  for: 21.050079ms
  fault: kill:one
  seed: 3287682564270160600
  optional: true
- at: 1.251263133s
  for: 4.812135124s
  fault: stall:all
  lane: 1
  seed: 7756295572551690034
  optional: true
- at: 6.172675507s
  for: 4.95737852s
  fault: stall:all
  lane: 1
  seed: 8512939581342419252
  optional: true
- at: 11.22296635s
  for: 2.77703365s
  fault: stall:all
  lane: 1
  seed: 5454692877518942586
  optional: true
program: YJUQRYbkMrtHcuXOMfiQ/T-8Fe8m4sS3os_aeg0sC/-lEH9VjbqIu9ng2Oy2gU/6Y8rQSetoMaLiAlnQStx+b747f74364ce61350ce4d2cd0e38ca2eacbfa7fe6f3a2560483ab6403a2e8573
