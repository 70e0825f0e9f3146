# The cases for the shared tests. internal/testing/datastoretest describes the keys.
ports:
  - name: the client port
    replies: {'AMQP\x00\x00\x09\x01': '\x01\x00\x00\x00\x00\x02\x00\x00\x0a\x00\x0a\x00\x09'}
    otherwise: &amqp1 'AMQP\x03\x01\x00\x00'
    for_clients: true
  - {name: only AMQP 1.0, otherwise: *amqp1}

options:
  - {target: "rabbitmq,raft.wal_max_entries=7", tuning: wal=50, replaced: entries = 50, want: raft.wal_max_entries = 7}
  - {target: "rabbitmq,net_ticktime=20", tuning: none, replaced: net_ticktime 5, want: net_ticktime = 20}
reserved: ["rabbitmq,listeners.tcp.default=1"]
overridden: [rabbitmq]
configuration:
  rabbitmq: ["rabbitmq.conf: cluster_partition_handling = pause_minority"]
failover:
  rabbitmq: 15s
  rabbitmq,net_ticktime=60: 98s
admin: [churn]

trials:
  - run: rabbitmq --nemesis none
projects:
  - name: rabbitmq
    target: rabbitmq
    unsafe: WAL_SYNC=none
    time_limit: 40s
    violation: lost|recover
    flags: [--precreate]
    slow: true
    known_bug:
      title: RabbitMQ loses new queues
      # The load must outlast the injection, which takes seconds on a busy machine.
      schedule: "- {at: 2s, for: 500ms, fault: 'unplug:all'}"
      # A simulated run takes more than five minutes, and one in containers about three.
      flags: [--time-limit, 10s, --rate, "100", --runtime, containers]
      nightly: true
supervised: [rabbitmq]
