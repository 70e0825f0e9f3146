# The same calls and the same schedule as in 20261226T032439Z-raft-append-vi3e:
# capsize run repro.yaml
target: raft
workload: append
nodes: 3
concurrency: '3'
rate: 40
keys: 2
time_limit: 4s
op_timeout: 5s
seed: 2
fail_fast: false
runtime: virtual
tuning: message=1,snapshots=8
schedule:
- at: 1s
  when: 2.278663ms after fault ends
  for: 764.151347ms
  fault: refuse:one
  seed: 8385215701527044273
  optional: true
- at: 1.972076632s
  when: 6.859586ms after fault ends
  for: 767.447006ms
  fault: refuse:one
  seed: 2022779597595086300
  optional: true
- at: 2.824795528s
  when: 3.58051ms after fault ends
  for: 845.654652ms
  fault: refuse:one
  seed: 7613114190907891711
  optional: true
- at: 700ms
  for: 390.829544ms
  fault: kill:majority
  lane: 1
  seed: 6067449066170636108
  optional: true
- at: 1.606105968s
  for: 367.091462ms
  fault: kill:majority
  lane: 1
  seed: 8869188848737905031
  optional: true
- at: 2.467282579s
  for: 356.360065ms
  fault: kill:majority
  lane: 1
  seed: 848532784396071370
  optional: true
- at: 2.998693057s
  for: 528.392097ms
  fault: kill:majority
  lane: 1
  seed: 2531377143976000456
  optional: true
- at: 300ms
  when: 1.456986ms after fault ends
  for: 26.856654ms
  fault: partition:one-way
  lane: 2
  seed: 9192307867987591078
  optional: true
- at: 603.527114ms
  when: 5.644448ms after fault ends
  for: 28.713176ms
  fault: partition:one-way
  lane: 2
  seed: 6293850983168535455
  optional: true
- at: 877.100445ms
  when: 755.323µs after fault ends
  for: 31.021063ms
  fault: hang:leader-or-one
  lane: 2
  seed: 7996972727739213444
  optional: true
- at: 1.168369374s
  when: 6.17994ms after fault ends
  for: 38.21506ms
  fault: partition:one-way
  lane: 2
  seed: 6791100886655109409
  optional: true
- at: 1.54747872s
  when: 2.040791ms after fault ends
  for: 21.76292ms
  fault: hang:leader-or-one
  lane: 2
  seed: 1550940052569771779
  optional: true
- at: 1.828039919s
  when: 3.241317ms after fault ends
  for: 26.448893ms
  fault: hang:leader-or-one
  lane: 2
  seed: 5839601674376674817
  optional: true
- at: 2.088917612s
  when: 5.7212ms after fault ends
  for: 35.565856ms
  fault: partition:one-way
  lane: 2
  seed: 1453588336926647240
  optional: true
- at: 2.439655809s
  when: 519.09µs after fault ends
  for: 29.263645ms
  fault: hang:leader-or-one
  lane: 2
  seed: 2150792730407079376
  optional: true
- at: 2.70102032s
  when: 86.441µs after fault ends
  for: 35.131327ms
  fault: partition:one-way
  lane: 2
  seed: 5106622815825643197
  optional: true
- at: 3.006929613s
  when: 310.79µs after fault ends
  for: 29.706936ms
  fault: hang:leader-or-one
  lane: 2
  seed: 3998626610746824278
  optional: true
program: kKWsahTyKbzWxY4xEfMW/yD6xkdcU-iXDlZumodgU/xXz7bdRREWrn0YqN_qjq/WCxnmI_Vh6K14hW3u6_J
