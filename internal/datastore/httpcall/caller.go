// This file lets a dial end with the request that began it.
//
// net/http detaches a dial from its request, so that a later request can use the connection. A paused server accepts no more connections
// once its backlog is full, so each request that times out would then hold a descriptor for two minutes.

package httpcall

import "context"

type callerKey struct{}

// AttachCaller returns a context for a request. The contexts that are derived from it can find it even after they have been detached.
func AttachCaller(request context.Context) context.Context {
	return context.WithValue(request, callerKey{}, request)
}

// RejoinCaller returns a context that also ends with the request from which ctx was derived, if there is one.
func RejoinCaller(ctx context.Context) (_ context.Context, release func()) {
	request, isAttached := ctx.Value(callerKey{}).(context.Context)
	if !isAttached {
		return ctx, func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(request, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}
