# n2 has one client, so exactly one forwarded request expires while n1 is paused. n1 crashes when it reads that request.
run: go run ./testdata/cache/server {name} -brittle
env: [FIXED=1]
speaks: http
runtime: simulation
workload: register
without: cas
nodes: 2
concurrency: 1n
rate: 200
time_limit: 1s
schedule:
  - {at: 100ms, for: 190ms, fault: "pause:n1"}
