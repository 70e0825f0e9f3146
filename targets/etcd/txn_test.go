package etcd

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

func readStep(key string) any                { return []any{"r", key, nil} }
func writeStep(key string, value int64) any  { return []any{"w", key, value} }
func appendStep(key string, value int64) any { return []any{"append", key, value} }

func TestTransact(t *testing.T) {
	ctx := containerstest.Within(t, 10*time.Second)
	s := serve(t)
	c := clientOf(t, dialTo(s.address))
	for _, test := range []struct {
		steps    []any
		want     string
		requests int
	}{
		{[]any{readStep("a"), appendStep("a", 1), readStep("a")}, "[[r a <nil>] [append a 1] [r a [1]]]", 2},
		{
			[]any{readStep("a"), appendStep("a", 2), readStep("a"), appendStep("b", 3), appendStep("a", 4), readStep("a")},
			"[[r a [1]] [append a 2] [r a [1 2]] [append b 3] [append a 4] [r a [1 2 4]]]", 2,
		},
		{[]any{writeStep("x", 5), readStep("x"), writeStep("x", 6), readStep("y")}, "[[w x 5] [r x 5] [w x 6] [r y <nil>]]", 1},
		{[]any{readStep("b"), readStep("x"), readStep("a")}, "[[r b [3]] [r x 6] [r a [1 2 4]]]", 1},
	} {
		asked := fmt.Sprint(test.steps)
		before := s.came()
		done, err := c.Transact(ctx, test.steps)
		if requests := s.came() - before; fmt.Sprint(done) != test.want || err != nil || requests != test.requests {
			t.Errorf("%s: got %v, %v in %d requests", asked, done, err, requests)
		}
		if fmt.Sprint(test.steps) != asked {
			t.Errorf("the call %s was changed to %v", asked, test.steps)
		}
	}
}

func TestOutcomesOfATransaction(t *testing.T) {
	const read, commit = 1, 2 // the requests
	for _, test := range []struct {
		name                string
		request             int
		interfere           func(*fakeServer) error
		notApplied, aborted bool
	}{
		{"the read times out", read, func(*fakeServer) error { return rpctypes.ErrGRPCTimeout }, true, false},
		{"the commit times out", commit, func(*fakeServer) error { return rpctypes.ErrGRPCTimeout }, false, false},
		{"the list has changed", commit, func(s *fakeServer) error {
			s.put(&pb.PutRequest{Key: []byte("a"), Value: []byte("[9]")})
			return nil
		}, true, true},
		{"the read's revision was compacted", commit, func(s *fakeServer) error {
			s.put(&pb.PutRequest{Key: []byte("other")})
			s.compacted = s.revision
			return nil
		}, true, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := serve(t)
			s.fail = func(call int) error {
				if call != test.request {
					return nil
				}
				return test.interfere(s)
			}
			_, err := clientOf(t, dialTo(s.address)).Transact(containerstest.Within(t, 10*time.Second), []any{readStep("a"), appendStep("a", 1)})
			if err == nil || errors.Is(err, harness.ErrNotApplied) != test.notApplied || errors.Is(err, harness.ErrAborted) != test.aborted {
				t.Error(err)
			}
			if s.came() != test.request {
				t.Errorf("%d requests", s.came())
			}
		})
	}
}

func TestSerializableTransactions(t *testing.T) {
	ctx := containerstest.Within(t, 10*time.Second)
	s := serve(t)
	c := clientOf(t, dialTo(s.address), clientv3.WithSerializable())
	if _, err := c.Transact(ctx, []any{readStep("a")}); err != nil || !s.last.Serializable {
		t.Errorf("a read-only transaction: %v, %v", s.last, err)
	}
	if _, err := c.Transact(ctx, []any{appendStep("a", 1)}); err != nil || s.last.Serializable {
		t.Errorf("the read before an append: %v, %v", s.last, err)
	}
}

func TestBank(t *testing.T) {
	ctx := containerstest.Within(t, 10*time.Second)
	s := serve(t)
	c := clientOf(t, dialTo(s.address))
	if err := c.Transfer(ctx, 1, 6, 10); err != nil {
		t.Fatal(err)
	}
	if err := c.Transfer(ctx, 1, 2, 1); !errors.Is(err, harness.ErrConditionFailed) {
		t.Errorf("a transfer from an empty account: %v", err)
	}

	// A transfer between two pages is not seen in part.
	between := func(change func()) {
		firstPage := s.came() + 1
		s.fail = func(call int) error {
			if call == firstPage {
				s.put(&pb.PutRequest{Key: []byte(accountKey(7)), Value: []byte("3")})
				change()
			}
			return nil
		}
	}
	between(func() {})
	want := [][2]int64{{0, 10}, {1, 0}, {2, 10}, {3, 10}, {4, 10}, {5, 10}, {6, 20}, {7, 10}}
	if balances, err := c.Balances(ctx); !slices.Equal(balances, want) || err != nil {
		t.Errorf("balances: %v, %v", balances, err)
	}
	between(func() { s.compacted = s.revision })
	if balances, err := c.Balances(ctx); !errors.Is(err, harness.ErrNotApplied) {
		t.Errorf("balances at a compacted revision: %v, %v", balances, err)
	}
}

func TestACorruptValueIsReadAsOneThatNobodyWrote(t *testing.T) {
	for text, want := range map[string]any{
		"17": int64(17), "1w": corrupt, "[1,2]": []int64{1, 2}, "[1l2]": []int64{corrupt}, "Y1,2]": []int64{corrupt},
	} {
		if got := readValue(t.Context(), &mvccpb.KeyValue{Value: []byte(text)}); !reflect.DeepEqual(got, want) {
			t.Errorf("%s is read as %v, want %v", text, got, want)
		}
	}
}

func TestEveryReadReportsTheTextOfACorruptValue(t *testing.T) {
	var texts []string
	ctx := padding.WithSubstituteObserver(t.Context(), func(text string, _ int64) { texts = append(texts, text) })
	c := clientOf(t, dialTo(serve(t).address))
	for _, key := range []string{"k0", "set/1w"} {
		if _, err := c.put(ctx, key, "1w"); err != nil {
			t.Fatal(err)
		}
	}

	_, _, _, readErr := c.Read(ctx, "k0")
	_, _, listErr := c.List(ctx, "k0")
	_, _, setErr := c.Members(ctx, "set")
	_, txnErr := c.Transact(ctx, []any{readStep("k0")})
	if err := errors.Join(readErr, listErr, setErr, txnErr); err != nil || !reflect.DeepEqual(texts, []string{"1w", "1w", "1w", "1w"}) {
		t.Errorf("four reads reported %q: %v", texts, err)
	}
}
