# The recipe of capsize-standin/kafka, for .ci/images. It has the paths, the user and the variables of apache/kafka.
dependency() { echo "<dependency><groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version>${4:-}</dependency>"; }
without() { printf '<exclusion><groupId>*</groupId><artifactId>%s</artifactId></exclusion>' "$@"; }
release=${version:-4.1.1}
log4j=2.24.3

# Kafka's artifacts name no logging backend, or one that depends on the release. The tools would add Connect and its web server.
jars root/opt/kafka/libs <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>capsize</groupId><artifactId>standin</artifactId><version>0</version>
  <dependencies>
    $(dependency org.apache.kafka kafka_2.13 "$release")
    $(dependency org.apache.kafka kafka-tools "$release" "<exclusions>$(without connect-runtime slf4j-reload4j)</exclusions>")
    $(dependency org.apache.logging.log4j log4j-slf4j-impl $log4j)
    $(dependency org.apache.logging.log4j log4j-core $log4j)
  </dependencies>
</project>
POM
unpack default-jre-headless bash netcat-openbsd "${shell[@]}"
add_user appuser 1000
ln -s /usr/lib/jvm/default-java/bin/{java,keytool} root/usr/local/bin/
ln -s /usr/bin/nc.openbsd root/usr/local/bin/nc
writable=(/opt/kafka/config /var/lib/kafka/data /etc/kafka/secrets /mnt/shared/config)
mkdir -p root/opt/kafka/bin root/etc/kafka/docker "${writable[@]/#/root}"

# The classes that a server loads are archived below, which halves the time of a start. The archive fits only one order of the jars.
install /dev/stdin root/opt/kafka/bin/kafka-run-class.sh <<'SCRIPT'
#!/bin/sh
libraries=$(set -- /opt/kafka/libs/*.jar; IFS=:; echo "$*")
exec java -cp "$libraries" -XX:SharedArchiveFile=/opt/kafka/kafka.jsa ${KAFKA_HEAP_OPTS:--Xmx256m} \
  ${KAFKA_JVM_PERFORMANCE_OPTS:--XX:+UseSerialGC -XX:TieredStopAtLevel=1} $KAFKA_LOG4J_OPTS $KAFKA_OPTS "$@"
SCRIPT
install /dev/stdin root/opt/kafka/bin/kafka-server-start.sh <<'SCRIPT'
#!/bin/sh
export KAFKA_HEAP_OPTS="${KAFKA_HEAP_OPTS:--Xmx1g}"
export KAFKA_LOG4J_OPTS="${KAFKA_LOG4J_OPTS:--Dlog4j2.configurationFile=/etc/kafka/docker/log4j2.properties}"
exec /opt/kafka/bin/kafka-run-class.sh kafka.Kafka "$@"
SCRIPT

# tool NAME CLASS: one of the commands that health checks and setup jobs call. Newer releases have moved their classes to another package.
tool() {
  local class=org.apache.kafka.tools.$2
  grep -qF "${class//./\/}.class" root/opt/kafka/libs/kafka-tools-[0-9]*.jar || class=${3:-$class}
  printf '#!/bin/sh\nexec /opt/kafka/bin/kafka-run-class.sh %s "$@"\n' "$class" | install /dev/stdin "root/opt/kafka/bin/kafka-$1.sh"
}
tool acls AclCommand kafka.admin.AclCommand
tool broker-api-versions BrokerApiVersionsCommand kafka.admin.BrokerApiVersionsCommand
tool cluster ClusterTool
tool configs ConfigCommand kafka.admin.ConfigCommand
tool console-consumer consumer.ConsoleConsumer kafka.tools.ConsoleConsumer
tool console-producer ConsoleProducer kafka.tools.ConsoleProducer
tool consumer-groups consumer.group.ConsumerGroupCommand kafka.admin.ConsumerGroupCommand
tool metadata-quorum MetadataQuorumCommand
tool storage StorageTool kafka.tools.StorageTool
tool topics TopicCommand

# Kafka's own wrapper turns the KAFKA_* variables into server.properties, and formats the disk. It fails on a disk that is formatted.
install /dev/stdin root/etc/kafka/docker/run <<'SCRIPT'
#!/bin/bash
set -e
export CLUSTER_ID=${CLUSTER_ID:-Y2Fwc2l6ZS1rYWZrYS0wMQ}
if [ -n "$KAFKA_ADVERTISED_LISTENERS" ] && [ -z "$KAFKA_LISTENERS" ]; then
  export KAFKA_LISTENERS=$(sed 's|://[^:]*:|://0.0.0.0:|g' <<<"$KAFKA_ADVERTISED_LISTENERS")
fi

secrets=/etc/kafka/secrets
for store in KEYSTORE TRUSTSTORE KEY; do
  file=KAFKA_SSL_${store}_FILENAME password=KAFKA_SSL_${store}_CREDENTIALS
  [ -z "${!file}" ] || export "KAFKA_SSL_${store}_LOCATION=$secrets/${!file}"
  [ -z "${!password}" ] || export "KAFKA_SSL_${store}_PASSWORD=$(cat "$secrets/${!password}")"
done

if ! output=$(/opt/kafka/bin/kafka-run-class.sh kafka.docker.KafkaDockerWrapper setup \
  --default-configs-dir /etc/kafka/docker --mounted-configs-dir /mnt/shared/config --final-configs-dir /opt/kafka/config 2>&1); then
  echo "$output"
  [[ $output == *"already formatted"* ]]
fi
exec /opt/kafka/bin/kafka-server-start.sh /opt/kafka/config/server.properties
SCRIPT

cat >root/etc/kafka/docker/log4j2.properties <<'FILE'
shutdownHook=disable
appender.out.type=Console
appender.out.name=out
appender.out.layout.type=PatternLayout
appender.out.layout.pattern=[%d] %p %m (%c)%n
rootLogger.level=INFO
rootLogger.appenderRef.out.ref=out
FILE

# The configuration of a container without KAFKA_* variables.
cat >root/etc/kafka/docker/server.properties <<'FILE'
node.id=1
process.roles=broker,controller
controller.quorum.voters=1@localhost:9093
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
advertised.listeners=PLAINTEXT://localhost:9092
log.dirs=/tmp/kraft-combined-logs
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
FILE

# One server starts and serves some requests, to list the classes for the archive.
install /dev/stdin root/archive <<'SCRIPT'
#!/bin/bash
set -e
PATH=$PATH:/opt/kafka/bin
config=/etc/kafka/docker/server.properties
topic=(--bootstrap-server localhost:9092 --topic first)
listing() { KAFKA_OPTS="-Xshare:off -XX:DumpLoadedClassList=/tmp/$1.classes" exec "${@:2}"; }

(listing format kafka-storage.sh format --cluster-id Y2Fwc2l6ZS1rYWZrYS0wMQ --config $config)
listing server kafka-server-start.sh $config --override offsets.topic.num.partitions=1 --override group.initial.rebalance.delay.ms=0 >/tmp/log 2>&1 &
server=$!
until grep -qs 'Kafka Server started' /tmp/log; do
  kill -0 $server || { cat /tmp/log && exit 1; }
  sleep 1
done
echo record | kafka-console-producer.sh "${topic[@]}"
kafka-console-consumer.sh "${topic[@]}" --group first --from-beginning --max-messages 1 --timeout-ms 120000
kill $server
wait $server || true

# The numbers in a list are valid only within that list.
sed 's/ id: .*//' /tmp/{server,format}.classes | grep -v '^#' >/tmp/classes
KAFKA_HEAP_OPTS=-Xmx1g kafka-run-class.sh -Xshare:dump -XX:SharedClassListFile=/tmp/classes >/tmp/log 2>&1 || { cat /tmp/log && exit 1; }
rm -rf /tmp/* /archive
SCRIPT

dockerfile+=(
  "RUN /archive && chown 1000:1000 ${writable[*]}"
  'USER appuser'
  'EXPOSE 9092'
  'VOLUME /var/lib/kafka/data /etc/kafka/secrets /mnt/shared/config'
  'CMD ["/etc/kafka/docker/run"]'
)
