package cassandra

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	configFile  = datastore.Data + "/cassandra.yaml"
	logbackFile = datastore.Data + "/logback.xml"
)

// startScript runs the jars of the installation that has the program cassandra. That program would add the flags of a large, dedicated
// host. A stand-in has an archive of the server's classes, which fits only this order of the jars.
const startScript = `set -e
home=$(dirname "$(readlink -f "$(command -v cassandra)")")/..
[ ! -f "$home/cassandra.jsa" ] || set -- -XX:SharedArchiveFile="$home/cassandra.jsa" "$@"
jars=$(set -- "$(readlink -f "$home/lib")"/*.jar; IFS=:; echo "$*")
exec java -cp "$jars" -javaagent:"$(echo "$home"/lib/jamm-*.jar)" -Xms"$MAX_HEAP_SIZE" -Xmx"$MAX_HEAP_SIZE" $JVM_EXTRA_OPTS "$@"
`

// assertions has the vendor's flags. Without them, an operation would continue where a user's server aborts it.
const assertions = "-ea -da:net.openhft..."

// javaPresets are environment variables of Cassandra's scripts, which let several nodes share a small host and start at once.
var javaPresets = preset.Table{
	{Name: "MAX_HEAP_SIZE", Value: "512M", Default: "up to half of the memory"},
	{
		Name: "JVM_EXTRA_OPTS", Default: assertions + " -XX:+UseG1GC",
		Value: assertions + " -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dcassandra.skip_wait_for_gossip_to_settle=0 -Dcassandra.ring_delay_ms=1000",
	},
}

// javaFlags do not change what the server does for its clients.
var javaFlags = []string{
	"-XX:-UsePerfData", "-XX:-UseDynamicNumberOfCompilerThreads", "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote",
	"-Dcassandra.memtable_row_overhead_computation_step=100", // by default, each start measures the size of 100,000 rows
	"-Dchronicle.analytics.disable=true",                     // the telemetry of a library
	"-Dcassandra.enable_nodelocal_queries=true",              // see nodeLocal
	"-Djava.net.preferIPv4Stack=true", "-Dio.netty.tryReflectionSetAccessible=true", "-Dcassandra-foreground=yes",
	"-Dcassandra.storagedir=" + datastore.Data, "-Dcassandra.config=file://" + configFile, "-Dlogback.configurationFile=" + logbackFile,
}

// simulationFlags suit a machine that runs one thread at a time.
var simulationFlags = []string{
	"-Dcassandra.approximate_time_precision_ms=20", // by default, a thread wakes every 2 ms to read the clock
	// Some threads spin until another has finished. The simulator recognizes that only in compiled code, because the interpreter counts
	// the iterations. With this flag, a hot loop waits for the compiler, which could not run beside it.
	"-Xbatch",
}

// reflected has the packages of the JDK that Cassandra reaches by reflection, each after its module.
var reflected = strings.Fields(`
	java.base/java.io java.base/java.lang java.base/java.lang.module java.base/java.lang.ref java.base/java.lang.reflect java.base/java.math
	java.base/java.net java.base/java.nio java.base/java.util java.base/java.util.concurrent java.base/java.util.concurrent.atomic
	java.base/jdk.internal.loader java.base/jdk.internal.math java.base/jdk.internal.misc java.base/jdk.internal.module
	java.base/jdk.internal.ref java.base/jdk.internal.reflect java.base/jdk.internal.util.jar java.base/sun.nio.ch
	java.rmi/sun.rmi.registry java.rmi/sun.rmi.server java.sql/java.sql jdk.management/com.sun.management.internal`)

// logback omits the listing of the configuration, and the two lines for each flush of a system table.
const logback = `<configuration>
<appender name="out" class="ch.qos.logback.core.ConsoleAppender">
<encoder><pattern>[%date] %level %msg \(%logger{0}\)%n</pattern></encoder>
</appender>
<root level="INFO"><appender-ref ref="out"/></root>
<logger name="org.apache.cassandra.config.Config" level="WARN"/>
<logger name="org.apache.cassandra.db.ColumnFamilyStore" level="WARN"/>
<logger name="org.apache.cassandra.db.memtable.Flushing" level="WARN"/>
</configuration>
`

func processes(m nodes.Member, own preset.Table) []nodes.Process {
	flags := slices.Clone(javaFlags)
	if m.IsSimulated {
		flags = append(flags, simulationFlags...)
	}
	for _, name := range reflected {
		flags = append(flags, "--add-opens="+name+"=ALL-UNNAMED")
	}
	return []nodes.Process{{
		Name: "cassandra", User: "root", Env: javaPresets.Values(),
		Command: slices.Concat([]string{"sh", "-c", startScript, "cassandra"}, flags, []string{"org.apache.cassandra.service.CassandraDaemon"}),
		Runs:    []string{"cassandra", "java"},
		Files:   map[string]string{configFile: config(m, own), logbackFile: logback},
	}}
}
