// Package resp talks to servers in the Redis protocol. A [Line] is one connection. A [Conn] is a client's set of connections, which
// follows redirects. A [Server] finds out what an unknown server supports, and creates a Conn for each client.
//
// A command is sent again only after MOVED or ASK, which both mean that it was not executed. A server that executes a command and
// then redirects it breaks that rule, and the history shows it.
package resp
