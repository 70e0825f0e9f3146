# Repeat the operations and fault schedule of run 20261229T143859Z-zookeeper-register-once-xsfr with:
# capsize run repro.yaml
target: zookeeper
workload: register-once
nodes: 3
concurrency: 2n
rate: 200
keys: 0
time_limit: 16s
op_timeout: 500ms
seed: 2
fail_fast: false
require: durable,linearizable
runtime: virtual
tuning: journal=ordered
schedule:
- at: 1.002252248s
  for: 213.142414ms
  fault: kill:leader-or-one
  seed: 8385215701527044273
  optional: true
- at: 3.002252248s
  for: 242.940958ms
  fault: kill:leader-or-one
  seed: 2022779597595086300
  optional: true
- at: 5.002252248s
  for: 258.932723ms
  fault: kill:leader-or-one
  seed: 7613114190907891711
  optional: true
- at: 7.002252248s
  for: 187.923256ms
  fault: kill:leader-or-one
  seed: 4707624435082887248
  optional: true
- at: 9.002252248s
  for: 182.966127ms
  fault: kill:leader-or-one
  seed: 6162815026243935949
  optional: true
- at: 11.002252248s
  for: 179.040502ms
  fault: kill:leader-or-one
  seed: 7256878642968847252
  optional: true
- at: 13.002252248s
  for: 225.255282ms
  fault: kill:leader-or-one
  seed: 5067545579578903124
  optional: true
- at: 1.629007797s
  for: 793.654582ms
  fault: partition:bridge
  lane: 1
  seed: 6067449066170636108
  optional: true
- at: 3.975986895s
  for: 744.437227ms
  fault: partition:bridge
  lane: 1
  seed: 8869188848737905031
  optional: true
- at: 6.196726883s
  for: 699.221832ms
  fault: partition:bridge
  lane: 1
  seed: 848532784396071370
  optional: true
- at: 7.806938106s
  for: 678.781076ms
  fault: partition:bridge
  lane: 1
  seed: 2531377143976000456
  optional: true
- at: 9.819246749s
  for: 1.006461136s
  fault: partition:bridge
  lane: 1
  seed: 1515646002061191415
  optional: true
- at: 11.704593194s
  for: 787.410855ms
  fault: partition:bridge
  lane: 1
  seed: 5004310956803778998
  optional: true
- at: 13.899110228s
  for: 100.889772ms
  fault: partition:bridge
  lane: 1
  seed: 7197945353371445984
  optional: true
- at: 943.554578ms
  when: 0s after node renames
  for: 400ms
  fault: unplug:one
  lane: 2
  seed: 9192307867987591078
  optional: true
- at: 10.082505732s
  when: 0s after node renames
  for: 400ms
  fault: pause:one
  lane: 2
  seed: 6293850983168535455
  optional: true
- at: 1.675406872s
  for: 3.919443806s
  fault: stall:all
  lane: 3
  seed: 6845326350112894514
  optional: true
- at: 5.665108712s
  for: 3.639324952s
  fault: stall:all
  lane: 3
  seed: 8500924873340167783
  optional: true
- at: 9.401904466s
  for: 2.884893061s
  fault: stall:all
  lane: 3
  seed: 3826643465870303028
  optional: true
- at: 12.392406593s
  for: 1.607593407s
  fault: stall:all
  lane: 3
  seed: 1193478577282476812
  optional: true
- at: 1.272730768s
  for: 4.336409236s
  fault: clock:all
  lane: 4
  seed: 2598509828367695675
  optional: true
- at: 7.612286556s
  for: 3.433854531s
  fault: clock:all
  lane: 4
  seed: 931610797784177513
  optional: true
- at: 12.509942975s
  for: 1.490057025s
  fault: clock:all
  lane: 4
  seed: 7297209635756016227
  optional: true
program: YJUQRYbkMrtHcuXOMfiQ/T-8Fe8m4sS3os_aeg0sC/-lEH9VjbqIu9ng2Oy2gU/6Y8rQSetoMaLiAlnQStx+c177454c3f48f60ed258f506ce6784abdc8cd2ddf78c2a354c1e869759bff0c5
