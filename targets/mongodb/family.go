package mongodb

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/datastore/product"
)

const (
	productName     = "MongoDB"
	defaultWorkload = "register-once"

	manual        = "https://www.mongodb.com/docs/manual/"
	defaultsPage  = manual + "reference/mongodb-defaults/"
	isolationPage = manual + "core/read-isolation-consistency-recency/"
	rollbacksPage = manual + "core/replica-set-rollbacks/"
)

func family() *product.Family {
	return &product.Family{
		Manual: notesForUsers,
		Title:  "MongoDB's protocol",
		Words:  []string{"mongo", "mongod", "mongodb", "mongos"},
		Probe:  product.Probe{Rank: product.OverHTTP, Matches: isHTTPResponse},
		About: harness.About{
			Promises:    []harness.Guarantee{harness.Durable, harness.DefiniteErrors},
			Source:      defaultsPage + " " + rollbacksPage,
			Documented:  map[string]string{consistency.StaleRead: isolationPage, "dirty read": isolationPage},
			Routed:      true,
			NoSnapshots: true, // the oplog holds more than a run writes
			Startup:     10 * time.Second,
			Failover:    usualElectionTimeout + usualCatchUp,
			Recommended: harness.Recommendation{Workload: defaultWorkload, Rate: 50, OpTimeout: 2 * time.Second},
		},
		Login:       login,
		Examine:     examine,
		IsRejection: isRejection,
		Refusals: []product.Refusal{{
			Log:    `"id":12257600,`,
			Advice: fmt.Sprintf(`add "%s: %s" to the environment of each MongoDB service`, tunablesVariable, withoutCPUCaches),
		}},
	}
}

// isHTTPResponse recognizes the page with which mongod and mongos turn a browser away. Without it, they would count as web servers.
func isHTTPResponse(response []byte) bool {
	return bytes.HasPrefix(response, []byte("HTTP/1.")) && bytes.Contains(response, []byte("MongoDB over HTTP"))
}

// examine needs no valid login for a server that has no users: an arbiter, a shard, or a member that has not copied them yet.
func examine(ctx context.Context, server product.Server) (product.Facts, error) {
	address := fmt.Sprint("server:", server.Port)
	d, err := connectDirectly(address, server.Dialer(), product.Login{})
	if err != nil {
		return product.Facts{}, err
	}
	defer func() { _ = d.Close() }()
	now, err := d.hello(ctx)
	if err != nil {
		return product.Facts{}, err
	}
	needsLogin, err := d.requiresLogin(ctx)
	if err != nil {
		return product.Facts{}, err
	}

	config := configurationOf(server.Launch)
	isFormed := now.checkServing() == nil && (now.Set == "" || now.Primary != "")
	hasUsers := isFormed && !now.IsArbiter && config.Sharding.Role == ""
	if needsLogin && hasUsers {
		own, err := connectDirectly(address, server.Dialer(), server.Login)
		if err != nil {
			return product.Facts{}, err
		}
		defer func() { _ = own.Close() }()
		if err := own.checkLogin(ctx, server.Login); err != nil {
			return product.Facts{}, err
		}
		return own.facts(ctx, now, config, isFormed)
	}
	return d.facts(ctx, now, config, isFormed)
}

// checkLogin is for a server that requires one.
func (d driver) checkLogin(ctx context.Context, login product.Login) error {
	if login.User == "" {
		return d.run(ctx, plain("listDatabases"), nil) // for the server's own error
	}
	return d.run(ctx, plain("ping"), nil)
}

// facts prefers the server's own account of its configuration to the one that its command suggests.
func (d driver) facts(ctx context.Context, now state, config configuration, isFormed bool) (facts product.Facts, err error) {
	response := struct{ Parsed configuration }{config}
	if err := ignore(d.run(ctx, plain("getCmdLineOpts"), &response), unauthorized); err != nil {
		return facts, err
	}
	config = response.Parsed

	facts = product.Facts{Name: productName, IsWitness: now.IsArbiter, IsPartial: !isFormed}
	if !now.isRouter() {
		facts.IsBackend = config.Sharding.Role != ""
		facts.Data = []string{config.dataDirectory()}
	}
	if now.Primary != now.Address {
		facts.Source = hostOf(now.Primary)
	}
	if facts.Version, err = d.version(ctx); err != nil || !isFormed {
		return facts, err
	}

	found := defaults{server: now, replicaSet: usualReplicaSet()}
	if !facts.IsBackend && !facts.IsWitness {
		found, err = d.defaults(ctx, now)
		facts.Settings = found.settings()
	}
	facts.Promises = found.promises()
	facts.Failover = found.failover()
	return facts, err
}

// login reads the variables of the official image, of MongoDB's own, and of Bitnami's.
func login(l product.Launch) product.Login {
	if user := l.Variable("MONGO_INITDB_ROOT_USERNAME", "MONGODB_INITDB_ROOT_USERNAME"); user != "" {
		return product.Login{User: user, Password: l.Variable("MONGO_INITDB_ROOT_PASSWORD", "MONGODB_INITDB_ROOT_PASSWORD")}
	}
	if password := l.Variable("MONGODB_ROOT_PASSWORD", "MONGODB_INITIAL_PRIMARY_ROOT_PASSWORD"); password != "" {
		return product.Login{User: cmp.Or(l.Variable("MONGODB_ROOT_USER", "MONGODB_INITIAL_PRIMARY_ROOT_USER"), "root"), Password: password}
	}
	return product.Login{}
}
