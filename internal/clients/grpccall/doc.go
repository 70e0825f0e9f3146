// Package grpccall calls the gRPC methods of a server for which capsize has no generated code.
//
// A [Schema] finds the description of a method: in the user's files, in a Go server's executable, or by asking the server. A [Conn] sends
// a request at most once, and says whether a failed call can have reached the server.
package grpccall
