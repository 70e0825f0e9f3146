# A ring with a login, whose nodes join one after another. By default, each write is fsynced before it is acknowledged.
# With COMMITLOG_SYNC=periodic, which is Cassandra's own default, a power loss of all nodes (unplug:all) loses acknowledged writes.
x-node: &node
  image: cassandra:5.0
  entrypoint:
    - bash
    - -c
    - |
      cd /etc/cassandra
      sed -i 's/AllowAllAuthenticator/PasswordAuthenticator/; s/^commitlog_sync:.*/commitlog_sync: ${COMMITLOG_SYNC:-batch}/' cassandra.yaml
      [ ${COMMITLOG_SYNC:-batch} = periodic ] || sed -i '/^commitlog_sync_period/d' cassandra.yaml
      exec docker-entrypoint.sh
  environment:
    CASSANDRA_SEEDS: cassandra1
    CASSANDRA_ENDPOINT_SNITCH: GossipingPropertyFileSnitch
    MAX_HEAP_SIZE: 512M
    # With the vendor's delays, each node would need over a minute to join.
    JVM_EXTRA_OPTS: >-
      -Dcassandra.ring_delay_ms=3000 -Dcassandra.skip_wait_for_gossip_to_settle=0 -Dcassandra.superuser_setup_delay_ms=1000
      -Dchronicle.analytics.disable=true
  # The port opens when the node has joined. The next node must not start before gossip has told that to the seed, which takes a second.
  healthcheck: {test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/9042 && sleep 3"], interval: 2s, start_period: 5m}

services:
  cassandra1: *node
  cassandra2: {<<: *node, depends_on: {cassandra1: &healthy {condition: service_healthy}}}
  cassandra3: {<<: *node, depends_on: {cassandra2: *healthy}}

networks: {default: {internal: true}}
