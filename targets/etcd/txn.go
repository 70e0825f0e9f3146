package etcd

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
)

// The functions of a transaction's steps.
const (
	stepRead   = "r"
	stepAppend = "append"
)

// step is a step of workloads.TxnClient.
type step struct {
	f, key string
	value  any
}

// snapshot has some keys as they were at one revision.
type snapshot struct {
	revision int64
	keys     []string
	entries  map[string]*mvccpb.KeyValue // nil for a key that did not exist
}

// unchanged returns the conditions under which the snapshot is still current.
func (s snapshot) unchanged() []clientv3.Cmp {
	var conditions []clientv3.Cmp
	for _, key := range s.keys {
		conditions = append(conditions, clientv3.Compare(clientv3.ModRevision(key), "=", s.entries[key].GetModRevision()))
	}
	return conditions
}

// Transact runs the steps in one Txn request. etcd cannot append, so the lists that the steps append to are read first, and the Txn
// requires them to be unchanged. If one has changed, the error wraps harness.ErrAborted.
func (c *Client) Transact(ctx context.Context, ops []any) ([]any, error) {
	steps := make([]step, len(ops))
	var lists []string
	for i, op := range ops {
		parts := op.([]any)
		steps[i] = step{f: parts[0].(string), key: parts[1].(string), value: parts[2]}
		if steps[i].f == stepAppend && !slices.Contains(lists, steps[i].key) {
			lists = append(lists, steps[i].key)
		}
	}

	before, err := c.readSnapshot(ctx, lists...)
	if err != nil {
		return nil, err
	}
	requests, executes, err := c.planTxn(steps, before)
	if err != nil {
		return nil, harness.NotApplied(err)
	}
	response, err := c.commit(ctx, before.unchanged(), requests)
	if err != nil {
		return nil, err
	}

	for i, r := range response.Responses {
		if read := &steps[executes[i]]; read.f == stepRead {
			read.value = readValue(ctx, first(r.GetResponseRange().GetKvs()))
		}
	}
	done := make([]any, len(steps))
	for i, s := range steps {
		done[i] = []any{s.f, s.key, s.value}
	}
	return done, nil
}

// planTxn returns the requests of a Txn, and the index of the step that each one executes. etcd rejects a Txn that puts a key twice, so
// only the last write to a key is sent. planTxn itself fills in the reads that come between two writes; etcd serves all others.
func (c *Client) planTxn(steps []step, before snapshot) (requests []clientv3.Op, executes []int, err error) {
	written := map[string]any{}
	for i, s := range steps {
		own, wasWritten := written[s.key]
		writtenLater := slices.ContainsFunc(steps[i+1:], func(later step) bool { return later.key == s.key && later.f != stepRead })

		var request clientv3.Op
		switch {
		case s.f != stepRead:
			if written[s.key], err = valueAfter(s, own, before); err != nil {
				return nil, nil, err
			}
			if writtenLater {
				continue
			}
			text, _ := json.Marshal(written[s.key]) // a number or a list of numbers
			request = clientv3.OpPut(s.key, string(text))
		case wasWritten && writtenLater:
			steps[i].value = own
			continue
		case !wasWritten && slices.Contains(before.keys, s.key):
			// If the Txn's conditions hold, this is also the current value. Naming the revision tests the multi-version store.
			request = clientv3.OpGet(s.key, clientv3.WithRev(before.revision))
		default:
			request = clientv3.OpGet(s.key, c.reads...)
		}
		requests = append(requests, request)
		executes = append(executes, i)
	}
	return requests, executes, nil
}

// valueAfter returns the value of a key after a step has written it. own is what the transaction wrote to it earlier, or nil.
func valueAfter(s step, own any, before snapshot) (any, error) {
	if s.f != stepAppend {
		return s.value, nil
	}
	if own == nil {
		var err error
		if own, err = decodeValue(before.entries[s.key]); err != nil {
			return nil, err
		}
	}
	list, isList := own.([]int64)
	if own != nil && !isList {
		return nil, fmt.Errorf("%w: list %s has the invalid value %v", harness.ErrMalformed, s.key, own)
	}
	return append(slices.Clone(list), s.value.(int64)), nil
}

// readSnapshot reads keys for a transaction that will write them. The read is always linearizable, because the transaction could only
// abort after a stale one. Its errors wrap harness.ErrNotApplied.
func (c *Client) readSnapshot(ctx context.Context, keys ...string) (snapshot, error) {
	if len(keys) == 0 {
		return snapshot{}, nil
	}
	var requests []clientv3.Op
	for _, key := range keys {
		requests = append(requests, clientv3.OpGet(key))
	}
	response, err := c.commit(ctx, nil, requests)
	if err != nil {
		return snapshot{}, harness.NotApplied(fmt.Errorf("cannot read before writing: %w", err))
	}

	s := snapshot{revision: response.Header.GetRevision(), keys: keys, entries: map[string]*mvccpb.KeyValue{}}
	for i, r := range response.Responses {
		s.entries[keys[i]] = first(r.GetResponseRange().GetKvs())
	}
	return s, nil
}

// commit sends a Txn, and returns a response for each request. If a condition does not hold, the error wraps harness.ErrAborted.
func (c *Client) commit(ctx context.Context, conditions []clientv3.Cmp, requests []clientv3.Op) (*clientv3.TxnResponse, error) {
	var response *clientv3.TxnResponse
	err := attempt(ctx, func(ctx context.Context) (err error) {
		response, err = c.etcd.Txn(ctx).If(conditions...).Then(requests...).Commit()
		return err
	})
	switch {
	case err != nil:
		return nil, err
	case !response.Succeeded:
		return nil, fmt.Errorf("%w: a key changed after it was read", harness.ErrAborted)
	case len(response.Responses) != len(requests):
		return nil, fmt.Errorf("%w: a transaction of %d requests got %d responses", harness.ErrMalformed, len(requests), len(response.Responses))
	}
	for i, request := range requests {
		if request.IsGet() && response.Responses[i].GetResponseRange() == nil {
			return nil, fmt.Errorf("%w: a read in a transaction got a response of another kind", harness.ErrMalformed)
		}
	}
	return response, nil
}

// decodeValue returns the []int64 of a list, the int64 of a register, or nil if there is no entry.
func decodeValue(entry *mvccpb.KeyValue) (any, error) {
	if entry == nil {
		return nil, nil
	}
	if register, err := parse.Integer(entry.Value); err == nil {
		return register, nil
	}
	list, err := parse.List(entry.Value)
	if err != nil {
		return nil, parse.Malformed("an integer or a list of integers", entry.Value)
	}
	return list, nil
}

// readValue is decodeValue for the result of a read, which shows a corrupt value to the checker.
func readValue(ctx context.Context, entry *mvccpb.KeyValue) any {
	value, err := decodeValue(entry)
	if err == nil {
		return value
	}
	number := padding.Substitute(ctx, string(entry.Value), corrupt)
	if bytes.ContainsAny(entry.Value, "[]") {
		return []int64{number}
	}
	return number
}

func first(entries []*mvccpb.KeyValue) *mvccpb.KeyValue {
	if len(entries) == 0 {
		return nil
	}
	return entries[0]
}
