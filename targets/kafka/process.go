package kafka

import (
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	logDir     = datastore.Data + "/log"
	configFile = datastore.Data + "/server.properties"
	log4jFile  = datastore.Data + "/log4j.properties" // for the releases before 4.0
	log4j2File = datastore.Data + "/log4j2.properties"
)

// formatScript prepares an empty disk, with the features that it gets as arguments. Any 16 bytes in base64 are a valid cluster ID.
// The image has its scripts outside PATH, and an archive of the server's classes, with which a JVM starts much faster.
const formatScript = `set -e
PATH=$PATH:/opt/kafka/bin
[ ! -f /opt/kafka/kafka.jsa ] || export KAFKA_OPTS=-XX:SharedArchiveFile=/opt/kafka/kafka.jsa
[ -f ` + logDir + `/meta.properties ] || kafka-storage.sh format --cluster-id Y2Fwc2l6ZS1rYWZrYS0wMQ --config ` + configFile + ` "$@"
`

const startScript = formatScript + "exec kafka-server-start.sh " + configFile + "\n"

// The logs omit the listings of the configuration, which would be most of a short log. The controller logs changes of leaders and of
// the replicas in sync only at the level DEBUG. Log4j's shutdown hook would end the log at SIGTERM.
const (
	log4j2 = `shutdownHook=disable
appender.out.type=Console
appender.out.name=out
appender.out.layout.type=PatternLayout
appender.out.layout.pattern=[%d] %p %m (%c{1})%n
rootLogger.level=INFO
rootLogger.appenderRef.out.ref=out
logger.config.level=WARN
logger.config.name=org.apache.kafka.common.config
logger.elections.level=DEBUG
logger.elections.name=org.apache.kafka.controller.ReplicationControlManager
`
	log4j = `log4j.rootLogger=INFO, out
log4j.appender.out=org.apache.log4j.ConsoleAppender
log4j.appender.out.layout=org.apache.log4j.PatternLayout
log4j.appender.out.layout.ConversionPattern=[%d] %p %m (%c{1})%n
log4j.logger.org.apache.kafka.controller.ReplicationControlManager=DEBUG
`
)

// processes returns the server of a node, which is both a broker and a controller.
func processes(m nodes.Member, own preset.Table) []nodes.Process {
	arguments := []string{"kafka"} // the name of the script
	for _, name := range m.Options.Names() {
		if isFeature(name) {
			arguments = append(arguments, "--feature", name+"="+m.Options[name])
		}
	}

	env := javaPresets.Values()
	env["KAFKA_LOG4J_OPTS"] = "-Dlog4j.configuration=file:" + log4jFile + " -Dlog4j2.configurationFile=" + log4j2File
	env["KAFKA_JMX_OPTS"] = "-Dlog4j2.disable.jmx=true" // without a value, the scripts start an agent for remote JMX
	env["KAFKA_GC_LOG_OPTS"] = "-Xlog:gc=off"           // and write a log of the garbage collector
	env["LOG_DIR"] = "/tmp"
	return []nodes.Process{{
		Name: "kafka", User: "root", Env: env,
		Command:    append([]string{"sh", "-c", startScript}, arguments...),
		Initialize: append([]string{"sh", "-c", formatScript}, arguments...),
		Runs:       []string{"kafka-server-start.sh", "kafka-storage.sh", "java"},
		Files:      map[string]string{configFile: config(m, own), log4jFile: log4j, log4j2File: log4j2},
	}}
}
