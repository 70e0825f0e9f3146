package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/capsize-dev/capsize/internal/contract/wiretap"
)

const (
	rootUser           = "root"
	authenticateMethod = "/etcdserverpb.Auth/Authenticate"
)

// session is the login that all connections to one node share. Logging in needs a quorum and a slow password hash, so a connection that
// did it for itself could not even ask an isolated node for its status.
//
// A request with a token that the node no longer accepts, as after a restart, fails without effect. The next request logs in again.
type session struct {
	user, password string
	token          atomic.Pointer[string] // nil before the login; "" if the server has no authentication
}

// newSession returns a session that never logs in if there is no password.
func newSession(user, password string) *session {
	return &session{user: cmp.Or(user, rootUser), password: password}
}

// intercept adds the token to a call. It is a grpc.StreamClientInterceptor.
func (s *session) intercept(ctx context.Context, kind *grpc.StreamDesc, conn *grpc.ClientConn, method string, next grpc.Streamer,
	options ...grpc.CallOption) (grpc.ClientStream, error) {
	if s.password == "" || method == authenticateMethod {
		return next(ctx, kind, conn, method, options...)
	}
	token, err := s.logIn(ctx, conn)
	if err != nil {
		return nil, err
	}
	if *token != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, *token)
	}

	stream, err := next(ctx, kind, conn, method, options...)
	if err != nil {
		return nil, err
	}
	return sessionStream{ClientStream: stream, session: s, token: token}, nil
}

// logIn returns the token, and requests one if there is none.
func (s *session) logIn(ctx context.Context, conn *grpc.ClientConn) (*string, error) {
	if token := s.token.Load(); token != nil {
		return token, nil
	}

	ctx = context.WithValue(ctx, sentKey{}, nil) // the caller's own request has not been sent
	ctx = wiretap.Without(ctx)
	response, err := pb.NewAuthClient(conn).Authenticate(ctx, &pb.AuthenticateRequest{Name: s.user, Password: s.password})
	isDisabled := errors.Is(rpctypes.Error(err), rpctypes.ErrAuthNotEnabled) || status.Code(err) == codes.Unimplemented
	if err != nil && !isDisabled {
		return nil, fmt.Errorf("cannot log in as %s: %w", s.user, rpctypes.Error(err))
	}

	token := response.GetToken()
	s.token.Store(&token)
	return &token, nil
}

// sessionStream discards its token if the server rejects it.
type sessionStream struct {
	grpc.ClientStream
	session *session
	token   *string
}

// staleLogins are the errors for a token that the node has forgotten, that predates a change of permissions, or that is missing because
// authentication was enabled after the login.
var staleLogins = []error{rpctypes.ErrInvalidAuthToken, rpctypes.ErrAuthOldRevision, rpctypes.ErrUserEmpty}

// RecvMsg implements [grpc.ClientStream].
func (s sessionStream) RecvMsg(message any) error {
	err := s.ClientStream.RecvMsg(message)
	if slices.ContainsFunc(staleLogins, func(stale error) bool { return errors.Is(rpctypes.Error(err), stale) }) {
		s.session.token.CompareAndSwap(s.token, nil)
	}
	return err
}
