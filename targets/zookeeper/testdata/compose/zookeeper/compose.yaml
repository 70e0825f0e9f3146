# An ensemble of three servers that requires a digest login. By default, each write is fsynced before it is acknowledged.
# With FORCE_SYNC=no, a power loss of all nodes (unplug:all) loses acknowledged writes.
x-server: &server
  image: capsize-standin/zookeeper
  command: sh /start.sh

x-environment: &environment
  ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
  ZOO_DATA_DIR: /data
  ZOO_DATA_LOG_DIR: /datalog
  ZOO_TICK_TIME: 500
  ZOO_INIT_LIMIT: 20
  ZOO_SYNC_LIMIT: 4
  ZOO_CFG_EXTRA: forceSync=${FORCE_SYNC:-yes} enforce.auth.enabled=true enforce.auth.schemes=digest quorumListenOnAllIPs=true
  # The official image has no variables for a login. These are the names in Bitnami's image.
  ZOO_CLIENT_USER: shop
  ZOO_CLIENT_PASSWORD: ensemble-secret
  ZK_SERVER_HEAP: 192
  SERVER_JVMFLAGS: -XX:+UseSerialGC -XX:TieredStopAtLevel=1

services:
  zoo1:
    <<: *server
    environment: {<<: *environment, ZOO_MY_ID: 1}
    volumes: ["./start.sh:/start.sh:ro", "data1:/data", "log1:/datalog"]
  zoo2:
    <<: *server
    environment: {<<: *environment, ZOO_MY_ID: 2}
    volumes: ["./start.sh:/start.sh:ro", "data2:/data", "log2:/datalog"]
  zoo3:
    <<: *server
    environment: {<<: *environment, ZOO_MY_ID: 3}
    volumes: ["./start.sh:/start.sh:ro", "data3:/data", "log3:/datalog"]

volumes: {data1: {}, data2: {}, data3: {}, log1: {}, log2: {}, log3: {}}

networks: {default: {internal: true}}
