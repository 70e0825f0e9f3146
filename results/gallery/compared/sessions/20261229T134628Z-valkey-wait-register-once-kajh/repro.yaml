# Repeat the operations and fault schedule of run 20261229T134628Z-valkey-wait-register-once-kajh with:
# capsize run repro.yaml
target: valkey/wait
workload: register-once
nodes: 3
concurrency: 2n
rate: 200
keys: 0
time_limit: 16s
op_timeout: 2s
seed: 3
fail_fast: false
require: read-your-writes,durable
runtime: virtual
tuning: journal=ordered
schedule:
- at: 983.219632ms
  for: 438.759701ms
  fault: unplug:one
  seed: 353724227037019442
  optional: true
- at: 1.820016752s
  for: 422.768824ms
  fault: kill:one
  seed: 4045954689609300111
  optional: true
- at: 2.526992461s
  for: 462.078708ms
  fault: kill:one
  seed: 273301580083190987
  optional: true
- at: 3.503894878s
  for: 493.254535ms
  fault: unplug:one
  seed: 4261001197642595110
  optional: true
- at: 4.470948448s
  for: 369.348679ms
  fault: kill:one
  seed: 9169351359298135005
  optional: true
- at: 5.354296837s
  for: 453.432849ms
  fault: unplug:one
  seed: 2980742486330413363
  optional: true
- at: 6.241187493s
  for: 483.022869ms
  fault: unplug:one
  seed: 3759680081508199712
  optional: true
- at: 7.213918859s
  for: 407.417877ms
  fault: unplug:one
  seed: 6974858887562103348
  optional: true
- at: 8.048717231s
  for: 453.070369ms
  fault: kill:one
  seed: 4903765633241089870
  optional: true
- at: 8.980805497s
  for: 428.895836ms
  fault: unplug:one
  seed: 2018352270067868165
  optional: true
- at: 9.806104521s
  for: 421.746063ms
  fault: kill:one
  seed: 6755035632336944295
  optional: true
- at: 10.56503481s
  for: 403.185898ms
  fault: kill:one
  seed: 6413844031647546653
  optional: true
- at: 11.381501017s
  for: 425.249758ms
  fault: unplug:one
  seed: 7716830597983224920
  optional: true
- at: 12.103942718s
  for: 297.491125ms
  fault: kill:one
  seed: 5494619094691017661
  optional: true
- at: 12.910316087s
  for: 343.89408ms
  fault: kill:one
  seed: 508131485604419459
  optional: true
- at: 13.616753315s
  for: 383.246685ms
  fault: unplug:one
  seed: 8778962300571811828
  optional: true
- at: 1.335327596s
  for: 15.495214ms
  fault: admin:leader-or-one:rewrite-aof
  lane: 1
  seed: 8654341464910640917
  optional: true
- at: 2.69652403s
  for: 22.624203ms
  fault: admin:leader-or-one:rewrite-aof
  lane: 1
  seed: 4351194490430731811
  optional: true
- at: 4.142290646s
  for: 20.286344ms
  fault: admin:leader-or-one:rewrite-aof
  lane: 1
  seed: 8959180474354943455
  optional: true
- at: 5.41539101s
  for: 22.490723ms
  fault: admin:leader-or-one:rewrite-aof
  lane: 1
  seed: 2233034148751178675
  optional: true
- at: 6.701173747s
  for: 24.544547ms
  fault: admin:leader-or-one:rewrite-aof
  lane: 1
  seed: 5531526311903498332
  optional: true
- at: 7.624430389s
  for: 23.714216ms
  fault: admin:leader-or-one:rewrite-aof
  lane: 1
  seed: 6201860901180494885
  optional: true
- at: 8.727828793s
  for: 20.485345ms
  fault: admin:leader-or-one:rewrite-aof
  lane: 1
  seed: 7347906207733084286
  optional: true
- at: 10.230665619s
  for: 15.487284ms
  fault: admin:leader-or-one:rewrite-aof
  lane: 1
  seed: 5527935560322951201
  optional: true
- at: 11.630250979s
  for: 18.482539ms
  fault: admin:leader-or-one:rewrite-aof
  lane: 1
  seed: 2253201057089566573
  optional: true
- at: 13.03197902s
  for: 14.495911ms
  fault: admin:leader-or-one:rewrite-aof
  lane: 1
  seed: 6255173253917979565
  optional: true
- at: 1.324884436s
  for: 3.377465s
  fault: stall:all
  lane: 2
  seed: 6209111836906203245
  optional: true
- at: 4.805966731s
  for: 4.661590341s
  fault: stall:all
  lane: 2
  seed: 2447183014366162471
  optional: true
- at: 9.553471158s
  for: 4.446528842s
  fault: stall:all
  lane: 2
  seed: 2112759512847586177
  optional: true
- at: 1.584400895s
  for: 891.543417ms
  fault: clients:one:one-way
  lane: 3
  seed: 8085883413436893119
  optional: true
- at: 3.189421684s
  for: 1.007194432s
  fault: clients:one:one-way
  lane: 3
  seed: 8120043038922218238
  optional: true
- at: 4.742557486s
  for: 948.069242ms
  fault: clients:one:one-way
  lane: 3
  seed: 3379661851389166818
  optional: true
- at: 6.285669594s
  for: 940.318945ms
  fault: clients:one:one-way
  lane: 3
  seed: 6132173993214149866
  optional: true
- at: 7.984505439s
  for: 715.646747ms
  fault: clients:one:one-way
  lane: 3
  seed: 1188797007915823100
  optional: true
- at: 9.241112617s
  for: 1.072674932s
  fault: clients:one:one-way
  lane: 3
  seed: 821878228397460098
  optional: true
- at: 10.874503919s
  for: 907.260392ms
  fault: clients:one:one-way
  lane: 3
  seed: 8450415218480432255
  optional: true
- at: 12.223719857s
  for: 997.930717ms
  fault: clients:one:one-way
  lane: 3
  seed: 8810997988044492250
  optional: true
- at: 13.863351658s
  for: 136.648342ms
  fault: clients:one:one-way
  lane: 3
  seed: 6300165349647634646
  optional: true
program: YJUQRYbkMrtHcuXOMfiQ/T-8Fe8m4sS3os_aeg0sC/-lEH9VjbqIu9ng2Oy2gU/6Y8rQSetoMaLiAlnQStx+f61cde9745537a2a55f38c2ff6d062af9e5b6b1a6331934d0c21c3afcbd0b364
