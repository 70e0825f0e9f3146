# The cases for the shared tests. internal/testing/datastoretest describes the keys.
ports:
  - {name: a server without PING, otherwise: '-ERR unknown command\r\n', for_clients: true}
  - {name: a password, otherwise: '-NOAUTH Authentication required.\r\n', for_clients: true}
  - {name: protected mode, greeting: '-DENIED Redis is running in protected mode\r\n', for_clients: true}

configuration:
  redis/wait-fsync: ["redis.conf: appendfsync always", "sentinel.conf: sentinel down-after-milliseconds capsize 1000", "clients: WAIT 1"]
disclaimed: {redis: durable, valkey: durable}
admin: [rewrite-aof, save]

# Sentinel replaces a primary that is silent for a second.
trials:
  - {installed: redis-server, run: redis -w lease --nemesis none, after_failover: [split lock, token not increasing]}
  - installed: redis-server
    run: redis/driver -w queue --nemesis kill:one:sentinel
    after_failover: [lost write, duplicate delivery, false empty, reordered]
  # The jumps end the leases of a server that counts them by its wall clock.
  - run: valkey -w lease --nemesis clock:all:+30s --interval 1500ms --fault-duration 700ms --time-limit 9s
    shows: split lock
    tolerates: [stuck lock] # a lease that begins while the clock is ahead lasts 30 s longer once the clock is back
    after_failover: [token not increasing]
projects:
  - name: redis
    target: redis
    unsafe: APPENDFSYNC=no
    setting: appendfsync
    time_limit: 12s
    violation: lost
    known_bug:
      title: Redis cannot restart with zeros in its log
      schedule: "- {at: 1s, for: 2s, fault: 'eio:redis-replica:fsync'}"
      flags: [--time-limit, 5s]
  - {name: valkey, target: valkey, unsafe: APPENDFSYNC=no, time_limit: 12s, violation: lost}
supervised: [redis, valkey]
