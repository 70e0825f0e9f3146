<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="raft/register/partition,kill" tests="1" failures="0" errors="1" skipped="0" time="0.000" timestamp="2026-11-23T12:37:09">
  <properties>
    <property name="verdict" value="error"></property>
    <property name="seed" value="8821"></property>
    <property name="run" value="20261123T123711Z-raft-register-k3f9"></property>
    <property name="held to" value="linearizable"></property>
    <property name="repro" value="capsize run raft --workload register --nemesis partition:minority,kill:one --time-limit 20s --seed 8821"></property>
    <property name="report" value="results/runs/20261123T123711Z-raft-register-k3f9/report.html"></property>
  </properties>
  <testcase name="partition,kill seed=8821" classname="capsize.raft.register" time="0.000">
    <error message="Node n2 was not ready within 60 s: its process ended with exit status 2" type="environment"><![CDATA[
! ERROR  raft: node n2 was not ready within 60 s: its process ended with exit status 2

  checked     nothing, because no operations were recorded

  Check whether the host has everything that capsize needs.
    capsize doctor
  rerun       capsize run raft --workload register --nemesis partition:minority,kill:one --time-limit 20s \
              --seed 8821
  exit        4: the test environment failed, not the target
]]></error>
  </testcase>
</testsuite>
