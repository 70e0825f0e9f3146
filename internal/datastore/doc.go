// Package datastore builds the built-in targets of a datastore. Each is the datastore's protocol, which a user's cluster gets too, plus a
// layout that says how capsize sets the servers up.
//
// # Packages
//
// A datastore in targets/ is assembled from these parts, in the order in which a run needs them:
//
//   - product declares what capsize knows about a family of servers: how to detect it, its promises and its known bugs.
//   - preset derives a server's configuration from the overrides that its target reports.
//   - sqlcluster forms and checks a cluster of SQL servers, and httpcall makes the requests of other probes.
//   - sqlclient, resp and feed are the shared parts of clients. parse and strictgrpc keep a corrupt response from
//     looking like an ordinary failure.
//   - catchup observes a replica while the cluster recovers.
//   - wire decodes the messages between nodes for `capsize why`.
package datastore
