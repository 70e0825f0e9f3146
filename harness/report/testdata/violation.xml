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
    <failure message="n3 said r7 was 9, 310 ms after n5 had answered 12 there" type="linearizability"><![CDATA[
✗ VIOLATION  raft/local-reads: 3 of 2311 reads were stale, by up to 0.4 s

  n3 said r7 was 9, 310 ms after n5 had answered 12 there.

    11.000 s  n3 is cut off from n1 n2 n4 n5  ══════════════════════════════════════════════════════════════
    11.671 s  n2 acknowledged 12               ├───────────────┤
    11.682 s  n5 said r7 was 12                                  ├┤
              310 ms later                                        ········································
    11.992 s  n3 said r7 was 9                                                                            ├┤

  raft/local-reads promises linearizable.

  why         Process 4 read 12 at 11.682 s. The read of process 1 began 310 ms later, at 11.992 s, and
              returned 9, which had been overwritten by 12 at 11.671 s. No order of these 3 operations
              explains it.
  when        11.541 s to 11.993 s, during #3 partition:leader n3 | n1 n2 n4 n5
  kept        sequential, monotonic-reads, durable
  checked     linearizable: invalid on 400 ops, 16 keys (812 ms); held to linearizable
  operations  357 ok, 32 fail, 11 info; p50 992 µs, p99 700 ms, max 900 ms
  bounded     From the first fault on, clients had no answer for 19% of the time. On nodes that were not hit
              it was at most 32%, during kill:one at 6.000 s.
  observable  640 calls failed for certain, and 300 calls may or may not have taken effect. Wrong: 3 of 2311
              reads were stale, by up to 0.4 s.
  recoverable Recovery took at most 500 ms
  met         every kind of operation succeeded often enough (read 118 ok, write 123 ok, cas 116 ok)
  met         every node served (5 of 5 nodes answered ok)
  met         a fault took effect (3 faults did)
  met         the system served until the end (5 of 5 keys could be read after the load)
  met         a lost write would have been noticed (83% of those planted into the history were)
  met         a stale read would have been noticed (100% of those planted into the history were)

  no answer during         nodes hit   others      recovery
  #1 partition:minority          95%       8%  not measured
  #2 kill:one                    86%      32%        200 ms
  #3 partition:leader            93%      23%        500 ms

  again       capsize run raft --workload register --nemesis partition:minority,kill:one --time-limit 20s \
              --seed 8821
  explain     capsize explain results/runs/20261123T123711Z-raft-register-k3f9
  check       capsize check results/runs/20261123T123711Z-raft-register-k3f9
  exit        1: a guarantee was broken
]]></failure>
  </testcase>
</testsuite>
