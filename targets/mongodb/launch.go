package mongodb

import (
	"cmp"
	"slices"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/internal/datastore/product"
)

// configuration has some keys of mongod.conf. The response to getCmdLineOpts has the same form.
type configuration struct {
	Storage struct {
		Path string `yaml:"dbPath" bson:"dbPath"`
	}
	Replication struct {
		Set string `yaml:"replSetName" bson:"replSetName"`
	}
	Sharding struct {
		Role clusterRole `yaml:"clusterRole" bson:"clusterRole"`
	}
}

// clusterRole is the part of a mongod in a sharded cluster, or "".
type clusterRole string

const (
	shardRole  clusterRole = "shardsvr"
	configRole clusterRole = "configsvr"
)

// configurationOf reads a server's flags, its mounted file and Bitnami's variables. A shard that requires a login has no users, so it
// cannot be asked.
func configurationOf(l product.Launch) (c configuration) {
	_ = yaml.Unmarshal([]byte(l.ReadFile(l.Flag("--config", "-f"))), &c) // the server reports a malformed file
	c.Storage.Path = cmp.Or(l.Flag("--dbpath"), c.Storage.Path)
	c.Replication.Set = cmp.Or(l.Flag("--replSet"), l.Env["MONGODB_REPLICA_SET_NAME"], c.Replication.Set)
	if l.Env["BITNAMI_APP_NAME"] != "" {
		c.Storage.Path = cmp.Or(c.Storage.Path, "/bitnami/mongodb/data/db")
	}

	for _, role := range []clusterRole{shardRole, configRole} {
		if slices.Contains(l.Words(), "--"+string(role)) || l.Env["MONGODB_SHARDING_MODE"] == string(role) {
			c.Sharding.Role = role
		}
	}
	return c
}

func (c configuration) dataDirectory() string {
	if c.Sharding.Role == configRole {
		return cmp.Or(c.Storage.Path, "/data/configdb")
	}
	return cmp.Or(c.Storage.Path, "/data/db")
}
