<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="raft/register/partition,kill" tests="1" failures="0" errors="1" skipped="0" time="19.952" timestamp="2026-11-23T12:37:09">
  <properties>
    <property name="verdict" value="unknown"></property>
    <property name="seed" value="8821"></property>
    <property name="run" value="20261123T123711Z-raft-register-k3f9"></property>
    <property name="held to" value="linearizable"></property>
    <property name="repro" value="capsize run raft --workload register --nemesis partition:minority,kill:one --time-limit 20s --seed 8821"></property>
    <property name="report" value="results/runs/20261123T123711Z-raft-register-k3f9/report.html"></property>
  </properties>
  <testcase name="partition,kill seed=8821" classname="capsize.raft.register" time="19.952">
    <error message="The run is inconclusive: 0 of 1 key could be read after the load" type="unknown"><![CDATA[
? UNKNOWN  raft: the run is inconclusive: 0 of 1 key could be read after the load

  checked     linearizable: unknown (400 operations on 16 keys, checked in 812 ms); promised or required:
              linearizable
  operations  357 succeeded, 32 failed, 11 indeterminate; latency p50 992 µs, p99 700 ms, max 900 ms
  accounting  400 operations: 357 checked, 11 indeterminate, 32 failed without effect, 0 malformed, 0
              unchecked
  available   clients had timely responses for 81% of their time, from the first fault on
  errors      32 operations definitely failed, and 11 operations may or may not have taken effect. No anomaly
              was found.
  recovery    Recovery took at most 500 ms
  met         every type of operation succeeded often enough (read succeeded 118 times, write succeeded 123
              times, cas succeeded 116 times)
  met         every node served requests (operations succeeded on all 5 nodes)
  met         a fault took effect (3 faults took effect)
  met         every key with an acknowledged write was read after the load (all 5 keys could be read after the
              load phase)
  met         a lost write would have been detected (the checker detected 83% of the violations planted in a
              copy of the history)
  not met     keys were read in the end (0 of 1 key could be read after the load)

  unavailable (reads / writes)  affected nodes   other nodes      recovery
  #1 partition:minority            100% / 100%      11% / 5%  not measured
  #2 kill:one                      100% / 100%     44% / 34%        200 ms
  #3 partition:leader              100% / 100%       0% / 0%        500 ms
      available, but slow              0% / 0%      0% / 28%

  The checker could not decide 2 keys. Give it more time, or use --keys to spread the load over more keys.
    capsize check results/runs/20261123T123711Z-raft-register-k3f9 --timeout 10m
  Fault #3 partition:leader had no effect. The fault blocked no traffic on 8 partitioned links. Make the fault
  longer or more severe, or check whether the host supports it.
    capsize doctor
  rerun       capsize run raft --workload register --nemesis partition:minority,kill:one --time-limit 20s \
              --seed 8821
  check       capsize check results/runs/20261123T123711Z-raft-register-k3f9
  exit        3: the result is inconclusive
]]></error>
  </testcase>
</testsuite>
