// Package program makes a target of any server program: a command, and the protocol that the server speaks.
//
// The nodes are native ones. [Target] reads the keys of a plan (target.go), fills in the placeholders of its commands
// (placeholders.go), and lets the nodes see the files that these name (files.go). The clients are those of Redis, etcd
// and PostgreSQL, one for HTTP (http.go), or processes of the user's that answer lines of JSON (lines.go). The last two
// share their calls (client.go), and [Examine] holds them to the contract (contract.go).
package program
