# Keys that only a container engine can honour, with values that this engine may be unable to honour too.
services:
  cache:
    image: capsize-standin/redis
    command: redis-server --protected-mode no
    cpu_shares: 512
    cpuset: 0-4095
    cpu_quota: 90000
    dns: 127.0.0.53
    sysctls: {kernel.msgmax: 9999}
    tmpfs: ["/scratch:size=4m", "/frozen:ro"]
