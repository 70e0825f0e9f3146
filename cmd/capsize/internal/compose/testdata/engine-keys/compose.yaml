# The keys that need a container engine. The conformance test mounts /probe.
services:
  store:
    image: capsize-standin/redis
    command: redis-server --protected-mode no --save ""
    init: true
    cap_add: [IPC_LOCK]
    cap_drop: [CHOWN]
    security_opt: [no-new-privileges]
    mem_limit: 200m
    memswap_limit: 300m
    cpu_quota: 80000
    cpu_shares: 2048
    cpuset: "0"
    pids_limit: 100
    ulimits: {nofile: {soft: 2000, hard: 3000}}
    sysctls: {net.core.somaxconn: 999, kernel.msgmax: 9999}
    tmpfs: ["/scratch:size=4m,mode=750,uid=999"]

  terminal:
    image: capsize-standin/python
    command: [/probe/probe]
    tty: true
    user: "999:5"
    cap_drop: [ALL]
    deploy: {resources: {limits: {cpus: "0.5", memory: 100m, pids: 50}}}
