# Three brokers and a separate controller, with the vendor's timeouts. As in most public files, port 9092 advertises an address that works
# only on the host. It requires a login. By default, each record is fsynced before it is acknowledged.
# With FLUSH_MESSAGES=1000000, which is closer to Kafka's own default, a power loss of all nodes (unplug:all) loses acknowledged records.
x-node: &node
  image: apache/kafka:4.1.1

x-settings: &settings
  KAFKA_CONTROLLER_QUORUM_VOTERS: 100@controller:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: ${FLUSH_MESSAGES:-1}
  KAFKA_LOG_DIRS: /var/lib/kafka/data
  KAFKA_HEAP_OPTS: -Xmx512m

x-broker: &broker
  <<: *settings
  KAFKA_PROCESS_ROLES: broker
  KAFKA_LISTENERS: INTERNAL://:19092,HOST://:9092
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,HOST:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_SASL_ENABLED_MECHANISMS: PLAIN
  KAFKA_LISTENER_NAME_HOST_PLAIN_SASL_JAAS_CONFIG: org.apache.kafka.common.security.plain.PlainLoginModule required user_shop="broker-secret";

services:
  controller:
    <<: *node
    environment: {<<: *settings, KAFKA_NODE_ID: 100, KAFKA_PROCESS_ROLES: controller, KAFKA_LISTENERS: "CONTROLLER://:9093"}
  kafka1:
    <<: *node
    environment: {<<: *broker, KAFKA_NODE_ID: 1, KAFKA_ADVERTISED_LISTENERS: "INTERNAL://kafka1:19092,HOST://localhost:29092"}
  kafka2:
    <<: *node
    environment: {<<: *broker, KAFKA_NODE_ID: 2, KAFKA_ADVERTISED_LISTENERS: "INTERNAL://kafka2:19092,HOST://localhost:39092"}
  kafka3:
    <<: *node
    environment: {<<: *broker, KAFKA_NODE_ID: 3, KAFKA_ADVERTISED_LISTENERS: "INTERNAL://kafka3:19092,HOST://localhost:49092"}

networks: {default: {internal: true}}
