<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="raft/local-reads/register/partition,kill" tests="1" failures="1" errors="0" skipped="0" time="19.952" timestamp="2026-11-23T12:37:09">
  <properties>
    <property name="verdict" value="invalid"></property>
    <property name="seed" value="8821"></property>
    <property name="run" value="20261123T123711Z-raft-register-k3f9"></property>
    <property name="held to" value="linearizable"></property>
    <property name="repro" value="capsize run raft --workload register --nemesis partition:minority,kill:one --time-limit 20s --seed 8821"></property>
    <property name="report" value="results/runs/20261123T123711Z-raft-register-k3f9/report.html"></property>
  </properties>
  <testcase name="partition,kill seed=8821" classname="capsize.raft/local-reads.register" time="19.952">
    <failure message="n5 returned 12 for r7, but 310 ms later n3 returned 9 for r7" type="linearizability"><![CDATA[
✗ VIOLATION  raft/local-reads: 3 of 2311 reads were stale, by up to 0.4 s

  n5 returned 12 for r7, but 310 ms later n3 returned 9 for r7.

     4.600 s  n3 was leader (term 3) until 11.500 s   ━━
    11.000 s  n3 was partitioned from n1, n2, n4, n5  ══════════════════════════════════════════════════════
    11.500 s  n5 became leader (term 4)               ━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━
    11.671 s  n2 acknowledged writing 12 to r7         ├─────────────┤
    11.682 s  n5 returned 12 for r7                                    ├┤
              310 ms later                                             ···································
    11.992 s  n3 returned 9 for r7                                                                        ├┤

  This violates the linearizable guarantee, which raft/local-reads promises.

  why         Process 4 read 12 at 11.682 s. The read of process 1 began 310 ms later, at 11.992 s, and
              returned 9, which had been overwritten by 12 at 11.671 s. No order of these 3 operations
              explains it.
  when        11.541 s to 11.993 s, during fault #3 partition:leader (n3 | n1 n2 n4 n5)
  still met   sequential, monotonic-reads, durable
  checked     linearizable: invalid (400 operations on 16 keys, checked in 812 ms); promised or required:
              linearizable
  operations  357 succeeded, 32 failed, 11 indeterminate; latency p50 992 µs, p99 700 ms, max 900 ms
  accounting  400 operations: 357 checked, 11 indeterminate, 32 failed without effect, 0 malformed, 0
              unchecked
  available   clients had timely responses for 81% of their time, from the first fault on
  errors      640 calls failed for certain, and 300 calls may or may not have taken effect. Wrong: 3 of 2311
              reads were stale, by up to 0.4 s.
  recovery    Recovery took at most 500 ms
  met         every type of operation succeeded often enough (read succeeded 118 times, write succeeded 123
              times, cas succeeded 116 times)
  met         every node served requests (operations succeeded on all 5 nodes)
  met         a fault took effect (3 faults took effect)
  met         every key with an acknowledged write was read after the load (all 5 keys could be read after the
              load phase)
  met         a lost write would have been detected (the checker detected 83% of the violations planted in a
              copy of the history)
  met         a stale read would have been detected (the checker detected 100% of the violations planted in a
              copy of the history)

  unavailable (reads / writes)  affected nodes   other nodes      recovery
  #1 partition:minority            100% / 100%      11% / 5%  not measured
  #2 kill:one                      100% / 100%     44% / 34%        200 ms
  #3 partition:leader              100% / 100%       0% / 0%        500 ms
      available, but slow              0% / 0%      0% / 28%

  rerun       capsize run raft --workload register --nemesis partition:minority,kill:one --time-limit 20s \
              --seed 8821
  explain     capsize explain results/runs/20261123T123711Z-raft-register-k3f9
  check       capsize check results/runs/20261123T123711Z-raft-register-k3f9
  exit        1: a guarantee was violated
]]></failure>
  </testcase>
</testsuite>
