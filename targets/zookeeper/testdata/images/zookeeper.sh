# The recipe of capsize-standin/zookeeper, for .ci/images.
unpack libzookeeper-java default-jre-headless dash coreutils

# ZooKeeper's jar names in its manifest all it needs but a place to log to.
install /dev/stdin root/usr/local/bin/zkServer.sh <<'SCRIPT'
#!/bin/sh
# Runs ZooKeeper as the public image's command of this name does: zkServer.sh start-foreground FILE
exec /usr/lib/jvm/default-java/bin/java "-Xmx${ZK_SERVER_HEAP:-1000}m" $SERVER_JVMFLAGS \
  -Dorg.slf4j.simpleLogger.logFile=System.out -Dorg.slf4j.simpleLogger.showDateTime=true \
  "-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd HH:mm:ss.SSS" \
  -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar org.apache.zookeeper.server.quorum.QuorumPeerMain "$2"
SCRIPT

# Like the public image, it has the archive of the JVM's own classes, which Debian creates during the installation.
dockerfile+=('RUN /usr/lib/jvm/default-java/bin/java -Xshare:dump >/dev/null')
