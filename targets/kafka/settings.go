package kafka

import (
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/hazard"
	"github.com/capsize-dev/capsize/internal/contract/logrecord"
)

// settingsOf returns the values that the tested topics inherit in a cluster of some brokers. It leaves out those that the broker hides.
func settingsOf(config record.Options, brokers int) []hazard.Setting {
	of := func(name string) hazard.Setting { return hazard.Setting{Name: name, Value: config[name]} }
	replicas := min(brokers, maxReplicas)
	isReplicated := replicas == maxReplicas
	stopsWithOneBroker := func(name, what string, operations ...string) hazard.Setting {
		return of(name).RiskyIf(isReplicated && config[name] == "1", hazard.Risk{
			Effect: what + " while one broker is down", Change: "set it to 3 before the cluster's first start",
			Harms: []hazard.Harm{hazard.Outage}, Operations: operations,
		})
	}
	inFailover := []hazard.Harm{hazard.LossInFailover}

	flush := of(flushMessages)
	if flush.Value == neverFlush {
		flush.Value = "never"
	}
	inSync := of(minInSync).RiskyIf(replicas > 1 && config[minInSync] == "1", hazard.Risk{
		Effect: "a record can be acknowledged while only one broker has it", Change: "set it to 2, with three brokers", Harms: inFailover,
	})
	inSync = inSync.RiskyIf(isReplicated && config[minInSync] == strconv.Itoa(replicas), hazard.Risk{
		Effect: "producers stop while one broker is down", Change: "set it to 2", Harms: []hazard.Harm{hazard.Outage},
	})

	all := []hazard.Setting{
		flush.RiskyIf(flush.Value != "1", hazard.Unsynced(hazard.LossInPowerLoss, "set it to 1, or give the brokers separate power supplies")),
		inSync,
		of(uncleanElections).RiskyIf(replicas > 1 && config[uncleanElections] == "true", hazard.Risk{
			Effect: "a broker that lacks records can become their leader", Change: "set it to false", Harms: inFailover,
		}),
		of("default.replication.factor"),
		stopsWithOneBroker(offsetsReplicas, "consumer groups stop", logrecord.Poll, logrecord.Commit, logrecord.Subscribe),
		stopsWithOneBroker(transactionReplicas, "transactions stop", logrecord.AppendAll),
	}
	return slices.DeleteFunc(all, func(s hazard.Setting) bool { return s.Value == "" })
}

// neverFlush is the default of flushMessages.
const neverFlush = "9223372036854775807"

// listenersOf returns the port of each listener that is not for controllers.
func listenersOf(config record.Options) map[string]int {
	isSeparator := func(r rune) bool { return r == ',' || r == ' ' }
	ofControllers := strings.FieldsFunc(strings.ToUpper(config["controller.listener.names"]), isSeparator)
	ports := map[string]int{}
	for _, listener := range strings.FieldsFunc(strings.ToUpper(config["listeners"]), isSeparator) {
		name, address, _ := strings.Cut(listener, "://")
		port, err := strconv.Atoi(address[strings.LastIndexByte(address, ':')+1:])
		if err == nil && !slices.Contains(ofControllers, name) {
			ports[name] = port
		}
	}
	return ports
}
