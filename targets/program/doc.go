// Package program turns any server program into a target, given the server's command and the protocol that it speaks.
//
// [Target] returns one of three kinds of target: a server that starts from a command or an image (target.go), several such servers in
// roles (roles.go), or a Compose project (compose.go). They describe how the servers start. A target builds a "go run" command (gorun.go),
// and shares the files that a command mentions with the nodes (files.go).
//
// What does not depend on how the servers start is the same for all three (nodeplan.go): configuration files (config.go), scripts, a user's
// client program, and the clients. Package internal/clients describes those, and every other request that capsize sends to the nodes.
//
// [Examine] tests any client against the workload's contract (contract.go), and [Discover] finds the keys that a plan lacks (discover.go).
//
// All roles of a plan share one runtime, and their order applies only to the first start. After a fault, an application may restart while
// its datastore is still down, and it has crashed if it then exits. A role that serves no clients and has no "ready" is ready when its port
// accepts connections, or after a moment if it has no port. A built-in target as a role is reached on the port of its protocol, without
// TLS, and the plan's promises are checked instead of the target's.
package program
