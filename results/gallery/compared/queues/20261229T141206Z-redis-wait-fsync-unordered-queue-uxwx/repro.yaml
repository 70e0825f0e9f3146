# Repeat the operations and fault schedule of run 20261229T141206Z-redis-wait-fsync-unordered-queue-uxwx with:
# capsize run repro.yaml
target: redis/wait-fsync
workload: unordered-queue
nodes: 3
concurrency: 2n
rate: 50
keys: 20
time_limit: 16s
op_timeout: 2s
seed: 9
fail_fast: false
require: durable
runtime: virtual
tuning: journal=ordered
schedule:
- at: 1.520398947s
  for: 2.081077561s
  fault: pause:leader-or-one
  seed: 2761728947936309646
  optional: true
- at: 3.959857792s
  for: 1.84325014s
  fault: pause:leader-or-one
  seed: 5945666591283275408
  optional: true
- at: 6.301493288s
  for: 1.80943441s
  fault: pause:leader-or-one
  seed: 4166740706153934519
  optional: true
- at: 8.602569913s
  for: 2.309292807s
  fault: pause:leader-or-one
  seed: 8783266647625013087
  optional: true
- at: 11.277670929s
  for: 1.591715677s
  fault: pause:leader-or-one
  seed: 5094031121269138566
  optional: true
- at: 13.320402335s
  for: 679.597665ms
  fault: pause:leader-or-one
  seed: 1703327521562111068
  optional: true
- at: 2.360780893s
  for: 400ms
  fault: admin:one:save
  lane: 1
  seed: 8270146569046310274
  optional: true
- at: 5.47452335s
  when: 0s after node reaches a rare site
  for: 1.833333333s
  fault: admin:one:rewrite-aof
  lane: 1
  seed: 6119382422503830005
  optional: true
- at: 7.417741493s
  when: 0s after node renames
  for: 1.833333333s
  fault: kill:one
  lane: 1
  seed: 6754184457476795293
  optional: true
- at: 1.271419782s
  for: 12.728580218s
  fault: stall:all
  lane: 2
  seed: 3086141797514642945
  optional: true
program: YJUQRYbkMrtHcuXOMfiQ/T-8Fe8m4sS3os_aeg0sC/-lEH9VjbqIu9ng2Oy2gU/6Y8rQSetoMaLiAlnQStx+b747f74364ce61350ce4d2cd0e38ca2eacbfa7fe6f3a2560483ab6403a2e8573
