package etcd

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/stats"
	"google.golang.org/grpc/status"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/strictgrpc"
)

// refusal is an error of the server after which the request certainly has no effect.
type refusal struct {
	err    error
	reason string
}

// refusals returns all such errors. ErrNoSpace does not belong to them: etcd also returns it for the request that was
// applied and used up the space. Neither do ErrLeaderChanged, ErrStopped, ErrUnhealthy, ErrCorrupt and all timeouts,
// which can occur after the request has entered the log.
//
// A request for a compacted revision counts as failed, although before version 3.7, other members may still apply it. See
// https://github.com/etcd-io/etcd/issues/18667.
func refusals() []refusal {
	return []refusal{
		{rpctypes.ErrTooManyRequests, "checked before the proposal: too many entries are committed but not applied"},
		{rpctypes.ErrRequestTooLarge, "checked before the proposal"},
		{rpctypes.ErrNoLeader, "checked before the request is handled; only for requests that require a leader"},
		{rpctypes.ErrNotCapable, "checked before the request is handled: the node is starting"},
		{rpctypes.Error(rpctypes.ErrGRPCNotSupportedForLearner), "checked before the request is handled"},
		{rpctypes.ErrCompacted, "the revisions of all reads in a transaction are checked before any of its requests is executed"},
		{rpctypes.ErrFutureRev, "checked together with ErrCompacted"},
		{rpctypes.ErrInvalidAuthToken, "checked before the proposal"},
		{rpctypes.ErrUserEmpty, "permissions are checked before a request is executed"},
		{rpctypes.ErrAuthOldRevision, "checked together with ErrUserEmpty, and again only after reads"},
		{status.Error(codes.Unknown, "raft proposal dropped"), "the node's raft neither logged nor forwarded it"},
	}
}

// classify wraps harness.ErrNotApplied around the error if the request certainly had no effect.
func classify(err error, sent bool) error {
	switch {
	case err == nil:
		return nil
	case !sent:
		return fmt.Errorf("%w: not sent: %w", harness.ErrNotApplied, err)
	case status.Code(err) == codes.Unimplemented: // from another server that speaks a part of etcd's protocol
		return fmt.Errorf("%w: %w", harness.ErrUnsupported, err)
	}
	for _, r := range refusals() {
		if errors.Is(err, r.err) {
			return fmt.Errorf("%w: %w", harness.ErrNotApplied, err)
		}
	}
	return harness.IndeterminateError(err)
}

// sentKey is the context key of a flag that is set when a part of the request was sent.
type sentKey struct{}

// attempt makes a request and classifies its error.
func attempt(ctx context.Context, request func(context.Context) error) error {
	sent := new(atomic.Bool)
	return classify(request(context.WithValue(ctx, sentKey{}, sent)), sent.Load())
}

// sentTracker sets the flag when the request's header is passed to a connection, which happens before the call can
// return.
type sentTracker struct{}

func (sentTracker) HandleRPC(ctx context.Context, event stats.RPCStats) {
	switch event.(type) {
	case *stats.OutHeader, *stats.OutPayload:
		if sent, ok := ctx.Value(sentKey{}).(*atomic.Bool); ok {
			sent.Store(true)
		}
	}
}

func (sentTracker) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context   { return ctx }
func (sentTracker) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (sentTracker) HandleConn(context.Context, stats.ConnStats)                       {}

// once replaces the client's interceptor, which retries. It makes one attempt and does not wait for a broken
// connection to come up again.
func once(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker,
	options ...grpc.CallOption) error {
	return invoke(ctx, method, request, reply, conn, append(options, grpc.WaitForReady(false))...)
}

// strictly is the last interceptor of a call. It reports a response as malformed if it cannot be decoded, or lacks its revision.
func strictly(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, _ grpc.UnaryInvoker,
	options ...grpc.CallOption) error {
	if err := strictgrpc.Invoke(ctx, method, request, reply, conn, options...); err != nil {
		return err
	}
	switch reply.(type) {
	case *pb.RangeResponse, *pb.PutResponse, *pb.DeleteRangeResponse, *pb.TxnResponse:
		if reply.(interface{ GetHeader() *pb.ResponseHeader }).GetHeader() == nil {
			return fmt.Errorf("%w to %s: it has no header", harness.ErrMalformed, method)
		}
	}
	return nil
}
