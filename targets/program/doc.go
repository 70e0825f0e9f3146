// Package program turns any server program into a target, given the server's command and the protocol that it speaks.
//
// The nodes run in the native runtime. [Target] reads the keys of a plan (target.go), expands the placeholders in its commands
// (placeholders.go, arguments.go), and shares the files that those commands mention with the nodes (files.go). If the command is "go run",
// the target builds the server (gorun.go), and the nodes can also run in containers and in the virtual runtime. A plan may also give the
// nodes configuration files (config.go), start them one after another (join.go), and say how to ask for readiness and the leader (status.go).
//
// Operations are sent by the built-in Redis, etcd or PostgreSQL client, by an HTTP client (http.go), or by a user's client process
// that reads and writes lines of JSON (lines.go). The HTTP and JSON clients share one set of operations (client.go), and [Examine]
// tests any client against the workload's contract (contract.go).
package program
