// Package virtual is the deterministic simulation runtime. It runs a cluster inside a testing/synctest bubble in the current process.
// Virtual time advances as soon as all goroutines are blocked, so a ten-second run takes a fraction of a second.
//
// [Start] creates a [Cluster] of [Node]s from a [Spec]. Each node's program is a function that receives a [Machine]. The Machine
// provides a [Disk] and a network whose listeners and connections work with net/http, gRPC and any other code that uses package net.
//
//	virtual.Spec{
//		Serve: func(ctx context.Context, m *virtual.Machine) error {
//			listener, err := m.Listen("tcp", ":80")
//			if err != nil {
//				return err
//			}
//			server := http.Server{Handler: newStore(m)} // its clients use m.DialContext: "http://n2:80/"
//			context.AfterFunc(ctx, func() { _ = server.Close() })
//			return server.Serve(listener)
//		},
//		Dial: func(ctx context.Context, n *virtual.Node) (harness.Client, error) {
//			return &client{http.Transport{DialContext: n.DialContext}}, nil
//		},
//	}
//
// A service with a replicated log can call [Machine.Applied] for each entry that it applies. A run then detects diverging replicas
// even if no client observes the difference. [Machine.Reached] marks a code path that only some runs reach, and the summary of a batch
// of runs reports how many runs reached that path.
//
// Simulated faults differ from faults on real processes in these ways:
//
//   - A kill is a power loss, so the node's disk loses its unsynced writes. The node's goroutines cannot be stopped and must return on
//     their own. Their context is canceled, their connections are closed, and the disk ignores their writes.
//   - A paused node blocks only when it uses its [Machine]. Reading, accepting, dialing and [Machine.Now] block, and so does
//     [File.Sync] if syncs take time. Data that the node writes to a connection is sent when the node resumes. A timer that fires
//     during the pause still wakes its goroutine, which can read the current time and runs until its next blocking call. A program
//     that acts on timers should therefore call Machine.Now first, for example in its logger. Otherwise a leader can step down while
//     it is paused.
//   - A panic in any of a node's goroutines ends the whole run. The panic is reported as a crash of that node, unless it happens in a
//     time.AfterFunc callback. Code that would exit the process should call [Machine.Exit] instead, which lets the run continue.
//
// The package also works outside a bubble, in real time.
//
// A bubble has limitations. Blocking on a real socket or in a cgo call stops virtual time permanently. Virtual time also stops if a
// goroutine waits for a sync.Mutex whose holder is sleeping or reading from a connection. Writing to a connection never blocks. A
// simulated run sees only the environment variables that are listed in [harness.Test].Env.
package virtual
