package harness

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/valuerange"
)

// forApplication returns the workload for one run of an application, which may be nil. It can invoke the application's requests, and
// each of its contracts has new values.
func (w Workload) forApplication(a *Application) Workload {
	if a == nil || w.isForApplication {
		return w
	}
	w.isForApplication = true
	w.Invoke = invokerOf(a, w.Invoke)

	if w.Contract != nil && w.ContractFrom != nil {
		w.Contract = valuerange.NewContracts(w.ContractFrom)
	}
	return w
}

// invokerOf sends the application's requests, and passes other calls on.
func invokerOf(a *Application, others Invoker) Invoker {
	return func(ctx context.Context, client Client, call Call) (Result, error) {
		at := slices.IndexFunc(a.Requests, func(r Request) bool { return r.Name == call.F })
		if at < 0 {
			return others(ctx, client, call)
		}
		sender, canSend := client.(RequestClient)
		if !canSend {
			return Result{}, fmt.Errorf("%w: the client cannot send the request %s", ErrNotApplied, call.F)
		}

		value, _ := call.Value.(int64)
		err := sender.Request(ctx, call.F, value)
		if err != nil && !a.Requests[at].Writes {
			err = readError{err}
		}
		return Result{}, err
	}
}

// readError is the error of a request that has no effect in any case. It keeps the text of the client's error.
type readError struct{ error }

func (e readError) Unwrap() []error { return []error{e.error, ErrNotApplied} }

// addRequests records the application's requests as kinds of operations.
func addRequests(info *RunInfo) {
	if info.Application == nil {
		return
	}
	info.Kinds = slices.Clone(info.Kinds)
	info.Accesses = maps.Collect(maps.All(info.Accesses))
	for _, request := range info.Application.Requests {
		info.Kinds = append(info.Kinds, request.Name)
		info.Accesses[request.Name] = history.Reads
		if request.Writes {
			info.Accesses[request.Name] = history.Writes
		}
	}
}

// requestMix adds an application's requests to the calls of a workload. Each request is as frequent as the workload's average operation.
type requestMix struct {
	application *Application
	workload    Generator
	kinds       int   // of the workload's operations
	value       int64 // of the latest request
}

// withRequests returns an [Observer] only if the workload's generator is one.
func withRequests(calls Generator, info *RunInfo) Generator {
	a := info.Application
	if a == nil || len(a.Requests) == 0 {
		return calls
	}
	mix := &requestMix{application: a, workload: calls, kinds: max(1, len(info.Kinds)-len(a.Requests)), value: valuerange.Requests}
	if observer, observes := calls.(Observer); observes {
		return observingMix{mix, observer}
	}
	return mix
}

func (m *requestMix) Next(ask Ask) (Call, bool) {
	requests := m.application.Requests
	if ask.Rand.IntN(m.kinds+len(requests)) < m.kinds {
		if call, more := m.workload.Next(ask); more {
			return call, true
		}
	}
	m.value++
	return Call{F: requests[ask.Rand.IntN(len(requests))].Name, Value: m.value}, true
}

type observingMix struct {
	*requestMix
	observer Observer
}

func (m observingMix) Observe(worker int, call Call, completion history.Op) {
	if !m.application.HasRequest(call.F) {
		m.observer.Observe(worker, call, completion)
	}
}
