package postgres

import (
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
)

// serverSyntax implements containers.Target.Syntax for a server without Patroni.
func serverSyntax(overrides []harness.Override, _ int) []harness.Snippet {
	parameters, others := splitOverrides(overrides)
	var c preset.Configuration
	for _, name := range parameters.Names() {
		c.Add("postgresql.conf", name+" = '"+strings.ReplaceAll(parameters[name], "'", "''")+"'")
	}
	return append(c, others...)
}

// patroniSyntax implements containers.Target.Syntax for Patroni.
func patroniSyntax(overrides []harness.Override, _ int) []harness.Snippet {
	const place = "patroni.yml, under bootstrap.dcs"
	options, others := splitOverrides(overrides)
	top, server, parameters := patroniEntries(options)

	var c preset.Configuration
	c.Add(place, top...)
	c.Add(place, "postgresql:")
	for _, entry := range append(server, "parameters:") {
		c.Add(place, "  "+entry)
	}
	for _, entry := range parameters {
		c.Add(place, "    "+entry)
	}
	return append(c, others...)
}

// splitOverrides separates what belongs in a configuration file from the rest.
func splitOverrides(overrides []harness.Override) (inFile record.Options, others preset.Configuration) {
	inFile = record.Options{}
	for _, o := range overrides {
		switch {
		case o.Name == isolationOption:
			others.Add(preset.Clients, "BEGIN ISOLATION LEVEL "+strings.ToUpper(o.Value))
		case o.Name == segmentSize:
			others.Add("flags of initdb", "--wal-segsize="+strings.TrimSuffix(o.Value, "MB"))
		case o.Value == `""`:
			inFile[o.Name] = ""
		default:
			inFile[o.Name] = o.Value
		}
	}
	return inFile, others
}
