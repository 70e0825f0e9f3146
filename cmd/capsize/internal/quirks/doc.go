// Package quirks is a small server with a table of ways to be broken, and of ways to be odd but correct. Its test runs each way with every
// workload and runtime that applies, to check the rules around the checkers: recovery, final reads, crashes and disk faults.
//
// The server speaks capsize's HTTP protocol. Node n1 keeps the data in a journal, and the other nodes forward their requests to it.
//
// A second test runs package flawed, which has a broken server for each fault.
package quirks
