# Repeat the operations and fault schedule of run 20261229T134708Z-valkey-wait-register-once-lbnu with:
# capsize run repro.yaml
target: valkey/wait
workload: register-once
nodes: 3
concurrency: 2n
rate: 200
keys: 0
time_limit: 16s
op_timeout: 250ms
seed: 6
fail_fast: false
require: read-your-writes,durable
runtime: virtual
tuning: journal=ordered
schedule:
- at: 1.418030213s
  for: 2.423039888s
  fault: unplug:majority
  seed: 358090552446852926
  optional: true
- at: 4.587167565s
  for: 1.42139176s
  fault: partition:mixed
  seed: 2721773293658831681
  optional: true
- at: 6.740705655s
  for: 1.752539769s
  fault: kill:leader-or-one
  seed: 8659199792655374591
  optional: true
- at: 8.974277244s
  for: 1.993506606s
  fault: unplug:majority
  seed: 7158975696780240544
  optional: true
- at: 11.654078844s
  for: 2.345921156s
  fault: kill:leader-or-one
  seed: 8988824415590749250
  optional: true
- at: 1.14592584s
  for: 496.4361ms
  fault: unplug:all
  lane: 1
  seed: 241660920144458481
  optional: true
- at: 3.336654248s
  for: 505.283238ms
  fault: unplug:all
  lane: 1
  seed: 8208076756753570944
  optional: true
- at: 5.832003934s
  for: 375.324565ms
  fault: unplug:all
  lane: 1
  seed: 2610766432494891105
  optional: true
- at: 8.387743102s
  for: 430.693122ms
  fault: unplug:all
  lane: 1
  seed: 9209400850942475360
  optional: true
- at: 10.698047961s
  for: 450.504773ms
  fault: unplug:all
  lane: 1
  seed: 221020008216304757
  optional: true
- at: 12.782097571s
  for: 341.021009ms
  fault: unplug:all
  lane: 1
  seed: 4557367440190747860
  optional: true
- at: 1.301144472s
  for: 15.377901ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 1511589283339049786
  optional: true
- at: 1.685414465s
  for: 16.052561ms
  fault: admin:one:save
  lane: 2
  seed: 1258308412047477932
  optional: true
- at: 1.942887803s
  for: 17.383768ms
  fault: admin:one:save
  lane: 2
  seed: 3514932619513587745
  optional: true
- at: 2.294011074s
  for: 15.353055ms
  fault: admin:one:save
  lane: 2
  seed: 2726189155537971422
  optional: true
- at: 2.61903804s
  for: 17.316091ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 8871472606119282012
  optional: true
- at: 2.848790024s
  for: 14.152143ms
  fault: admin:one:save
  lane: 2
  seed: 7351956280276066351
  optional: true
- at: 3.179748309s
  for: 21.60482ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 8307089927382207826
  optional: true
- at: 3.486762063s
  for: 20.561652ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 6229131228218834930
  optional: true
- at: 3.802117785s
  for: 18.567503ms
  fault: admin:one:save
  lane: 2
  seed: 5745690961931644644
  optional: true
- at: 4.143823972s
  for: 21.787535ms
  fault: admin:one:save
  lane: 2
  seed: 175043859462704187
  optional: true
- at: 4.405061364s
  for: 20.94141ms
  fault: admin:one:save
  lane: 2
  seed: 8557247640119829415
  optional: true
- at: 4.77509657s
  for: 23.444031ms
  fault: admin:one:save
  lane: 2
  seed: 7676944876686212689
  optional: true
- at: 5.112699211s
  for: 23.904218ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 3427202870057548349
  optional: true
- at: 5.44546159s
  for: 21.914091ms
  fault: admin:one:save
  lane: 2
  seed: 4380966930634858909
  optional: true
- at: 5.768031989s
  for: 18.436878ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 8778805725509908995
  optional: true
- at: 6.112469474s
  for: 25.655928ms
  fault: admin:one:save
  lane: 2
  seed: 7494903866940090529
  optional: true
- at: 6.524728215s
  for: 23.686482ms
  fault: admin:one:save
  lane: 2
  seed: 9210019834502086331
  optional: true
- at: 6.813697001s
  for: 23.332109ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 829411100075051494
  optional: true
- at: 7.107295686s
  for: 16.251605ms
  fault: admin:one:save
  lane: 2
  seed: 6671776553603343899
  optional: true
- at: 7.460575026s
  for: 21.173741ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 8750786194330194737
  optional: true
- at: 7.694922138s
  for: 25.163583ms
  fault: admin:one:save
  lane: 2
  seed: 180163606225388012
  optional: true
- at: 8.031643277s
  for: 21.596297ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 8667642282039208693
  optional: true
- at: 8.438038246s
  for: 15.834122ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 7594394024213822985
  optional: true
- at: 8.792820601s
  for: 18.607971ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 8572216757361263107
  optional: true
- at: 9.031318009s
  for: 16.891844ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 2683371731092555612
  optional: true
- at: 9.276344802s
  for: 24.86163ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 755505856007290637
  optional: true
- at: 9.528248685s
  for: 24.8929ms
  fault: admin:one:save
  lane: 2
  seed: 4673231046031558667
  optional: true
- at: 9.885196s
  for: 24.719246ms
  fault: admin:one:save
  lane: 2
  seed: 925262320421231349
  optional: true
- at: 10.173069579s
  for: 21.099049ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 7879507610226423245
  optional: true
- at: 10.531304007s
  for: 17.599244ms
  fault: admin:one:save
  lane: 2
  seed: 1313713770514904613
  optional: true
- at: 10.854704713s
  for: 23.736255ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 1411758154611207241
  optional: true
- at: 11.139501139s
  for: 25.626283ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 4951014106026407523
  optional: true
- at: 11.475070105s
  for: 16.101435ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 1054860781745764027
  optional: true
- at: 11.839967333s
  for: 22.60022ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 2540797433262128262
  optional: true
- at: 12.098012842s
  for: 16.483842ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 1252967253946138850
  optional: true
- at: 12.393004161s
  for: 14.56745ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 7472206092179152439
  optional: true
- at: 12.678357307s
  for: 21.827352ms
  fault: admin:one:save
  lane: 2
  seed: 2021043332488999877
  optional: true
- at: 12.968581559s
  for: 15.780971ms
  fault: admin:one:save
  lane: 2
  seed: 3147415028481498418
  optional: true
- at: 13.232136447s
  for: 14.794357ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 2321752816577436024
  optional: true
- at: 13.60854305s
  for: 24.558696ms
  fault: admin:one:save
  lane: 2
  seed: 3130813130616761594
  optional: true
- at: 13.870597887s
  for: 23.484557ms
  fault: interrupt:one:switchover:100ms
  lane: 2
  seed: 3593074447593304893
  optional: true
- at: 1.26369362s
  for: 12.73630638s
  fault: stall:all
  lane: 3
  seed: 6332983224202855691
  optional: true
program: YJUQRYbkMrtHcuXOMfiQ/T-8Fe8m4sS3os_aeg0sC/-lEH9VjbqIu9ng2Oy2gU/6Y8rQSetoMaLiAlnQStx+f61cde9745537a2a55f38c2ff6d062af9e5b6b1a6331934d0c21c3afcbd0b364
