package etcd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/httpcall"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// scratchSeconds is the lease after which the keys of an interrupted churn disappear.
const scratchSeconds = 2

// churn does what the other applications of a cluster do. They share the log, the revisions and the database with the keys under test. No
// checker sees their results, so only a crash or harm to those keys is a finding.
func (s *server) churn(ctx context.Context, n *nodes.Node) (did string, err error) {
	return "", s.command(ctx, n, func(ctx context.Context, etcd *clientv3.Client) error {
		lease, err := etcd.Grant(ctx, scratchSeconds)
		if err != nil {
			return err
		}
		app := scratch{etcd: etcd, gateway: portFor(n, "http/1.1"), lease: lease.ID, name: fmt.Sprintf("scratch-%x", lease.ID)}

		// One after the other, they would take longer over slow links than a fault waits for its command.
		uses := []func(context.Context) error{app.useKeys, app.lock, app.elect, app.manageUsers}
		if err := harness.AtOnce(len(uses), func(i int) error { return uses[i](ctx) }); err != nil {
			return err
		}
		return errors.Join(errorOf(etcd.TimeToLive(ctx, lease.ID, clientv3.WithAttachedKeys())), errorOf(etcd.Revoke(ctx, lease.ID)))
	})
}

// scratch is an application whose keys all have one lease.
type scratch struct {
	etcd    *clientv3.Client
	gateway nodes.Dialer
	lease   clientv3.LeaseID
	name    string // of its user and role, and the prefix of its keys
}

// useKeys makes requests with the options that no workload needs.
func (s scratch) useKeys(ctx context.Context) error {
	prefix := s.name + "/keys/"
	stream, err := pb.NewWatchClient(s.etcd.ActiveConnection()).Watch(ctx)
	if err != nil {
		return err
	}
	watch := &pb.WatchCreateRequest{
		Key: []byte(prefix), RangeEnd: []byte(clientv3.GetPrefixRangeEnd(prefix)),
		PrevKv: true, Fragment: true, ProgressNotify: true, Filters: []pb.WatchCreateRequest_FilterType{pb.WatchCreateRequest_NOPUT},
	}
	if err := stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: watch}}); err != nil {
		return err
	}

	leased := clientv3.WithLease(s.lease)
	for _, op := range []clientv3.Op{
		clientv3.OpTxn(nil, []clientv3.Op{clientv3.OpPut(prefix+"a", "2", leased), clientv3.OpPut(prefix+"b", "1", leased)}, nil),
		clientv3.OpPut(prefix+"a", "", clientv3.WithIgnoreValue(), clientv3.WithIgnoreLease(), clientv3.WithPrevKV()),
		clientv3.OpGet(prefix, clientv3.WithPrefix(), clientv3.WithSort(clientv3.SortByValue, clientv3.SortDescend), clientv3.WithMinModRev(1)),
		clientv3.OpGet(prefix, clientv3.WithPrefix(), clientv3.WithCountOnly()),
		clientv3.OpTxn(
			[]clientv3.Cmp{clientv3.Compare(clientv3.LeaseValue(prefix), "=", s.lease).WithPrefix()},
			[]clientv3.Op{clientv3.OpTxn(nil, []clientv3.Op{clientv3.OpDelete(prefix+"a", clientv3.WithPrevKV())}, nil)},
			nil,
		),
	} {
		if _, err := s.etcd.Do(ctx, op); err != nil {
			return err
		}
	}
	return nil
}

func (s scratch) lock(ctx context.Context) error {
	var held struct {
		Key []byte `json:"key"`
	}
	if err := s.post(ctx, "/v3/lock/lock", map[string]any{"name": []byte(s.name + "/lock"), "lease": decimal(int64(s.lease))}, &held); err != nil {
		return err
	}
	return s.post(ctx, "/v3/lock/unlock", held, new(struct{}))
}

func (s scratch) elect(ctx context.Context) error {
	name := []byte(s.name + "/election")
	var won struct{ Leader json.RawMessage }
	if err := s.post(ctx, "/v3/election/campaign", map[string]any{"name": name, "lease": decimal(int64(s.lease)), "value": name}, &won); err != nil {
		return err
	}
	return errors.Join(
		s.post(ctx, "/v3/election/proclaim", map[string]any{"leader": won.Leader, "value": name}, new(struct{})),
		s.post(ctx, "/v3/election/leader", map[string]any{"name": name}, new(struct{})),
		s.post(ctx, "/v3/election/resign", map[string]any{"leader": won.Leader}, new(struct{})),
	)
}

// post calls a service through etcd's JSON gateway. The gRPC clients of locks and elections are in the server's module, which capsize
// does not link.
func (s scratch) post(ctx context.Context, path string, request, response any) error {
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	if _, body, err = httpcall.Do(ctx, s.gateway, http.MethodPost, path, body); err != nil {
		return err
	}
	return json.Unmarshal(body, response)
}

// manageUsers leaves authentication off. The changes still go through the log and into the database.
func (s scratch) manageUsers(ctx context.Context) error {
	end := clientv3.GetPrefixRangeEnd(s.name)
	return errors.Join(
		errorOf(s.etcd.RoleAdd(ctx, s.name)),
		errorOf(s.etcd.RoleGrantPermission(ctx, s.name, s.name, end, clientv3.PermissionType(clientv3.PermReadWrite))),
		errorOf(s.etcd.UserAddWithOptions(ctx, s.name, "", &clientv3.UserAddOptions{NoPassword: true})),
		errorOf(s.etcd.UserGrantRole(ctx, s.name, s.name)),
		errorOf(s.etcd.UserGet(ctx, s.name)),
		errorOf(s.etcd.RoleRevokePermission(ctx, s.name, s.name, end)),
		errorOf(s.etcd.RoleDelete(ctx, s.name)),
		errorOf(s.etcd.UserDelete(ctx, s.name)),
	)
}
