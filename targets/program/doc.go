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
package program
