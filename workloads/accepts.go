package workloads

import (
	"context"
	"fmt"
	"reflect"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// The functions of the histories.
const (
	read     = "read"
	write    = "write"
	cas      = "cas"
	del      = "delete"
	add      = "add"
	push     = "append"
	remove   = "remove"
	contains = "contains"
	enqueue  = "enqueue"
	dequeue  = "dequeue"
	acquire  = "acquire"
	release  = "release"
)

// accepts makes a [harness.Workload].Accepts that checks whether the client has the methods of the interface C.
func accepts[C any](workload string) func(harness.Client) error {
	return func(client harness.Client) error {
		if _, ok := client.(C); ok {
			return nil
		}
		missing := missingMethods(client, reflect.TypeFor[C]())
		return fmt.Errorf("client %T does not support workload %q: it does not implement %s", client, workload,
			strings.Join(missing, " and "))
	}
}

// missingMethods describes the methods of the interface that the client lacks, or has with another signature.
func missingMethods(client harness.Client, wanted reflect.Type) []string {
	var missing []string
	for want := range wanted.Methods() {
		signature := want.Name + strings.TrimPrefix(want.Type.String(), "func")
		var has reflect.Value
		if client != nil {
			has = reflect.ValueOf(client).MethodByName(want.Name)
		}
		switch {
		case !has.IsValid():
			missing = append(missing, signature)
		case has.Type() != want.Type:
			missing = append(missing, fmt.Sprintf("%s (its %s method has a different signature)", signature, want.Name))
		}
	}
	return missing
}

// invoker makes a [harness.Invoker] of a function for clients of type C. Errors of reads wrap harness.ErrNotApplied.
func invoker[C any](do func(context.Context, C, harness.Call) (harness.Result, error)) harness.Invoker {
	return func(ctx context.Context, client harness.Client, call harness.Call) (harness.Result, error) {
		c, ok := client.(C)
		if !ok {
			err := fmt.Errorf("client %T does not implement %s: %w", client, reflect.TypeFor[C](), harness.ErrNotApplied)
			return harness.Result{}, err
		}
		result, err := do(ctx, c, call)
		if err != nil && (call.F == read || call.F == contains) {
			err = failedRead{err}
		}
		return result, err
	}
}

// failedRead is the error of a call without effect. It keeps the text of the client's error.
type failedRead struct{ error }

func (f failedRead) Unwrap() []error { return []error{f.error, harness.ErrNotApplied} }

// badCall is the error for a call that the workload's generators never make. It was not sent.
func badCall(workload string, call harness.Call) error {
	return fmt.Errorf("workload %q does not support operation %q with value %v (%T): %w",
		workload, call.F, call.Value, call.Value, harness.ErrNotApplied)
}

// done is the result of a call that returns no value.
func done(revision int64, err error) (harness.Result, error) {
	return harness.Result{Revision: revision}, err
}

// answered is the result of a call that returns a value. A history has no list that is nil.
func answered(value any, revision int64, err error) (harness.Result, error) {
	if list, isList := value.([]int64); isList && list == nil {
		value = []int64{}
	}
	if err != nil {
		return harness.Result{}, err
	}
	return harness.Result{Value: value, Revision: revision}, nil
}

// found is the result of a call that returns a value if there is one.
func found(value int64, found bool, revision int64, err error) (harness.Result, error) {
	if !found {
		return done(revision, err)
	}
	return answered(value, revision, err)
}
