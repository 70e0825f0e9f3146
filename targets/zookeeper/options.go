package zookeeper

import (
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// The tuning parameters reach code that the defaults reach only after a hundred thousand writes or a long outage.
var (
	snapshotSetting = harness.Setting{Name: "snapshots", Doc: "number of transactions between snapshots", Values: []string{"10", "100"}}
	catchUpSetting  = harness.Setting{Name: "catch-up", Doc: "how a follower catches up with a new leader", Values: []string{"snapshot"}}

	settings = []harness.Setting{snapshotSetting, catchUpSetting}
)

var reservedOptions = datastore.ReservedOptions{
	Wiring: []string{
		"dataDir", "dataLogDir", "clientPort", "clientPortAddress", "server.*", "peerType", "standaloneEnabled", "quorumListenOnAllIPs",
		"4lw.commands.whitelist",
	},
	Code: []string{"dynamicConfigFile", "*.className", "authProvider.*"},
}

func checkOption(name, _ string) error { return reservedOptions.Check(name) }

// presets are keys of zoo.cfg. An ensemble has no built-in initLimit or syncLimit, so the default timeouts are those of zoo_sample.cfg.
var presets = preset.Table{
	{Name: "tickTime", Value: "500", Default: "2000", Timeout: true},
	{Name: "syncLimit", Value: "4", Default: "5", Timeout: true},
	{Name: "initLimit", Value: "20", Default: "10", Timeout: true},
	preset.Unchanged("forceSync", "yes"),
	{Name: "maxClientCnxns", Value: "0", Default: "60"}, // all clients come from one address
	{Name: "admin.enableServer", Value: "false", Default: "true"},
}

// javaPresets are environment variables of zkServer.sh, which let several nodes share a small host.
var javaPresets = preset.Table{
	{Name: "ZK_SERVER_HEAP", Value: "192", Default: "1000"}, // MB
	{
		Name: "SERVER_JVMFLAGS", Default: `""`,
		Value: "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:-UseDynamicNumberOfCompilerThreads",
	},
	{Name: "JMXDISABLE", Value: "true", Default: "false"},
}

// detectionTime returns after how long a silent node counts as lost.
func detectionTime(options record.Options) time.Duration {
	tick := presets.Duration("tickTime", options, time.Millisecond)
	return presets.Duration("syncLimit", options, tick)
}

func failover(options record.Options) time.Duration {
	if detectionTime(options) <= detectionTime(nil) {
		return 0
	}
	const electionAndServing = 10 * time.Second
	return detectionTime(options) + electionAndServing
}

// config returns the content of zoo.cfg.
func config(m nodes.Member) string {
	all := record.Options{
		"dataDir": "/data", "clientPort": "2181", "standaloneEnabled": "false", "quorumListenOnAllIPs": "true", "4lw.commands.whitelist": "srvr,cons",
	}
	maps.Copy(all, presets.Values())
	for i, name := range m.Names {
		all[fmt.Sprint("server.", i+1)] = name + ":2888:3888"
	}
	if count, isSet := m.Tuning[snapshotSetting.Name]; isSet {
		all["snapCount"] = count
		all["preAllocSize"] = "16" // KB; each snapshot starts a new log file, which by default has 64 MB
	}
	if _, isSet := m.Tuning[catchUpSetting.Name]; isSet {
		all["forceSnapshotSync"] = "true"
	}
	maps.Copy(all, m.Options)

	// In a Java properties file, a backslash begins an escape or continues the line.
	return strings.ReplaceAll(strings.Join(all.Pairs(), "\n"), `\`, `\\`) + "\n"
}

// syntax returns containers.Target.Syntax for a setting whose clients need the given lines.
func syntax(clients ...string) func([]harness.Override, int) []harness.Snippet {
	return func(overrides []harness.Override, _ int) []harness.Snippet {
		var c preset.Configuration
		for _, o := range overrides {
			if javaPresets.Has(o.Name) {
				c.AddVariable(o)
			} else {
				c.Add("zoo.cfg", o.Name+"="+o.Value)
			}
		}
		c.Add(preset.Clients, clients...)
		return c
	}
}
