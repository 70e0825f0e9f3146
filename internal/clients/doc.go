// Package clients describes how capsize talks to a user's servers. It does not know how those servers start.
//
// [New] reads the request keys of a plan: speaks, client, port, login, tls, calls with their rules, headers and protos, formed, ready,
// leader and admin, as well as workload and no_contract. [Clients.Spec] returns the parts of a nodes.Spec that follow from them, and the
// caller adds the processes.
//
// Operations are sent by a datastore's built-in client, as HTTP requests (http.go), from templates (calls.go), as Maelstrom messages
// (maelstrom.go), or by a user's client program that reads and writes lines of JSON (lines.go). All but the first share one set of
// operations (client.go).
//
// An application's templates add named calls (named.go), polls (until.go), resent writes (resend.go), IDs that the server assigns (ids.go),
// and sessions (session.go).
//
// # Packages
//
//   - template parses the requests of a plan, and placeholder expands the names in its texts.
//   - grpccall and maelstrom carry the requests of those two protocols.
//   - discover guesses the requests of a server for which the plan has none.
package clients
