# What the public image declares, and why the stand-in differs. internal/testing/imagefacts describes the keys.
image: zookeeper:3.9.5
sources:
  - {repository: 31z4/zookeeper-docker, commit: 52a83649bc332b3324e0f0ecd96a1c88b2793022, files: [3.9.4/Dockerfile, 3.9.4/docker-entrypoint.sh]}
  - {repository: apache/zookeeper, commit: 293c895a8d966a3ecb92872be4a1daf87d725da2, files: [bin/zkServer.sh, bin/zkEnv.sh]}
  - {repository: adoptium/containers, commit: d8d18d67a32e2cbc765de68c30ea0998009df325, files: [17/jre/ubuntu/jammy/Dockerfile]}
unread: >-
  The Dockerfile and the entrypoint are those of 3.9.4. The programs of zkServer.sh are missing, and so is the flag with the name of the
  log file, which depends on the host.
java_command: [zkServer.sh, start-foreground, /conf/zoo.cfg]
facts:
  variables:
    - &path PATH=/opt/java/openjdk/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/apache-zookeeper-3.9.4-bin/bin
    - JAVA_HOME=/opt/java/openjdk
    - LANG=en_US.UTF-8
    - LANGUAGE=en_US:en
    - LC_ALL=en_US.UTF-8
    - ZOOCFGDIR=/conf
    - ZOO_CONF_DIR=/conf
    - ZOO_DATA_DIR=/data
    - ZOO_DATA_LOG_DIR=/datalog
    - ZOO_LOG_DIR=/logs
    - ZOO_TICK_TIME=2000
    - ZOO_INIT_LIMIT=5
    - ZOO_SYNC_LIMIT=2
    - ZOO_AUTOPURGE_PURGEINTERVAL=0
    - ZOO_AUTOPURGE_SNAPRETAINCOUNT=3
    - ZOO_MAX_CLIENT_CNXNS=60
    - ZOO_STANDALONE_ENABLED=true
    - ZOO_ADMINSERVER_ENABLED=true
  accounts: ["zookeeper:1000"]
  volumes: [/data, /datalog, /logs]
  ports: [2181, 2888, 3888, 8080]
  working_directory: /apache-zookeeper-3.9.4-bin
  entrypoint: [/docker-entrypoint.sh]
  command: [zkServer.sh, start-foreground]
  c_library: glibc
  java_flags: [
    -Xmx1000m, -Dzookeeper.log.dir=/logs, "-XX:+HeapDumpOnOutOfMemoryError", "-XX:OnOutOfMemoryError=kill -9 %p",
    -Dcom.sun.management.jmxremote, -Dcom.sun.management.jmxremote.local.only=false]
  programs: [bash, chown, gosu, id, zkServer.sh]
differences:
  - because: The built-in targets and the test projects give their own command and name their data, so the stand-in has only the server.
    lacks:
      variables: [
        ZOOCFGDIR=/conf, ZOO_CONF_DIR=/conf, ZOO_DATA_DIR=/data, ZOO_DATA_LOG_DIR=/datalog, ZOO_LOG_DIR=/logs, ZOO_TICK_TIME=2000,
        ZOO_INIT_LIMIT=5, ZOO_SYNC_LIMIT=2, ZOO_AUTOPURGE_PURGEINTERVAL=0, ZOO_AUTOPURGE_SNAPRETAINCOUNT=3, ZOO_MAX_CLIENT_CNXNS=60,
        ZOO_STANDALONE_ENABLED=true, ZOO_ADMINSERVER_ENABLED=true]
      accounts: ["zookeeper:1000"]
      volumes: [/data, /datalog, /logs]
      ports: [2181, 2888, 3888, 8080]
      working_directory: /apache-zookeeper-3.9.4-bin
      entrypoint: [/docker-entrypoint.sh]
      command: [zkServer.sh, start-foreground]
      programs: [bash, gosu]
  - because: The stand-in has Debian's JVM, and no locales. The names of the server's files are ASCII.
    lacks: {variables: [*path, JAVA_HOME=/opt/java/openjdk, LANG=en_US.UTF-8, "LANGUAGE=en_US:en", LC_ALL=en_US.UTF-8]}
  - because: Debian's package comes with another logger.
    lacks: {java_flags: [-Dzookeeper.log.dir=/logs]}
    adds:
      java_flags: [
        -Dorg.slf4j.simpleLogger.logFile=System.out, -Dorg.slf4j.simpleLogger.showDateTime=true,
        "-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd HH:mm:ss.SSS"]
  - because: They matter only when the heap is full, which the tests' few keys do not cause.
    lacks: {java_flags: ["-XX:+HeapDumpOnOutOfMemoryError", "-XX:OnOutOfMemoryError=kill -9 %p"]}
  - because: capsize does not use JMX, whose agent slows each start. A project of the stand-in therefore never has that agent's port.
    lacks: {java_flags: [-Dcom.sun.management.jmxremote, -Dcom.sun.management.jmxremote.local.only=false]}
