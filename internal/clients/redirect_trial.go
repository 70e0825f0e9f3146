package clients

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	// trialRounds allows for an election, for a node that owns the key, and for one redirect that leads to another.
	trialRounds = 4
	// effectTimeout is how long a trial waits for a write to become visible, and effectInterval how often it looks.
	effectTimeout  = 500 * time.Millisecond
	effectInterval = 100 * time.Millisecond
)

// TestRedirects finds out whether writes take effect before the redirects that the nodes have sent so far, and reports whether it has
// learned anything. The cluster must be healthy: after a fault, a write that is missing may also have been lost.
func (cl *Clients) TestRedirects(ctx context.Context, test harness.Test, serving []harness.Node) (hasLearned bool) {
	member, isOurs := serving[0].(interface{ Cluster() *nodes.Cluster }) // a runtime may wrap a *nodes.Node
	if !isOurs || cl.plan.Speaks != string(template.HTTP) {
		return false
	}

	table := &cl.stateOf(member.Cluster().Members()[0]).redirects
	for range trialRounds {
		round, isNeeded := table.nextRound()
		if !isNeeded || ctx.Err() != nil {
			break
		}

		trials := make([]redirectTrial, len(serving))
		meanings := make([]template.Redirect, len(serving))
		var group sync.WaitGroup
		for i, n := range serving {
			ownFirst := slices.Concat(serving[i:], serving[:i])
			key := fmt.Sprintf("%s-redirect-%s-%d", ReservedKey, n.Name(), round)
			group.Go(func() { meanings[i] = trials[i].run(ctx, test, ownFirst, key) })
		}
		group.Wait()

		for i, meaning := range meanings {
			if meaning != template.Ambiguous {
				table.learn(*trials[i].form.Load(), meaning)
				hasLearned = true
			}
		}
	}
	return hasLearned
}

// redirectTrial tests the first untested redirect with which one node responds to a write.
type redirectTrial struct {
	examiners []*harness.Examiner          // of each node, beginning with that one
	form      atomic.Pointer[redirectForm] // nil until a write is redirected
	follows   atomic.Bool                  // requests are sent again after a redirect of that form
	stops     atomic.Int32                 // how often such a redirect has ended an operation
}

type trialKey struct{}

func trialIn(ctx context.Context) *redirectTrial {
	trial, _ := ctx.Value(trialKey{}).(*redirectTrial)
	return trial
}

// errTrial ends an operation at a redirect. It is no response, so that no rule of the plan can send the request elsewhere.
var errTrial = errors.New("the redirect is being tested")

// decide returns how the trial treats an untested redirect.
func (t *redirectTrial) decide(form redirectForm) (template.Redirect, error) {
	t.form.CompareAndSwap(nil, &form)
	switch {
	case *t.form.Load() != form:
	case t.follows.Load():
		return template.SendAgain, nil
	default:
		t.stops.Add(1)
	}
	return template.Ambiguous, errTrial
}

// run writes to a new key on the first node without following the redirect, and looks for the effect on all nodes.
//
// That there is none proves little, because the server may be stale or lose writes. So the trial then follows the redirect for a second
// key. The redirect means "send again" only if this later write succeeds and becomes visible, while the first still is not.
func (t *redirectTrial) run(ctx context.Context, test harness.Test, serving []harness.Node, key string) template.Redirect {
	ctx = context.WithValue(ctx, trialKey{}, t)
	for _, n := range serving {
		examiner := harness.NewExaminer(test, n)
		defer examiner.Close()
		t.examiners = append(t.examiners, examiner)
	}

	unfollowed := test.Workload.Contract(key)
	for sent, write := range []harness.Clause{unfollowed[1], secondWrite(test, key, unfollowed)} {
		t.examiners[0].Try(ctx, write)
		if int(t.stops.Load()) != sent+1 {
			return template.Ambiguous
		}
	}

	t.follows.Store(true) // the calls that show an effect may be writes themselves, such as a dequeue
	if t.awaitEffect(ctx, unfollowed) != nil {
		return template.AfterEffect
	}
	key += "-followed"
	followed := test.Workload.Contract(key)
	if t.form.Load().status == http.StatusSeeOther || !writeTwice(ctx, t.examiners[0], followed[1], secondWrite(test, key, followed)) {
		return template.Ambiguous
	}
	if upToDate := t.awaitEffect(ctx, followed); upToDate == nil || observe(ctx, upToDate, unfollowed) != unchanged {
		return template.Ambiguous
	}
	return template.SendAgain
}

// secondWrite returns another write for the key of a contract. For an application, each contract has new values.
func secondWrite(test harness.Test, key string, contract []harness.Clause) harness.Clause {
	write := contract[1]
	write.Call = test.Workload.Contract(key)[1].Call
	return write
}

// writeTwice reports whether the first write succeeds. The first record of a log may have the offset 0, which no subscription delivers.
func writeTwice(ctx context.Context, examiner *harness.Examiner, write, second harness.Clause) bool {
	if !examiner.Try(ctx, write).In(write.Want) {
		return false
	}
	examiner.Try(ctx, second) // a lock or a set may reject it
	return true
}

// awaitEffect returns the examiner of a node on which the key of a contract has changed, or nil if there is none in time.
func (t *redirectTrial) awaitEffect(ctx context.Context, contract []harness.Clause) *harness.Examiner {
	deadline := time.Now().Add(effectTimeout)
	for {
		for _, examiner := range t.examiners {
			if observe(ctx, examiner, contract) == changed {
				return examiner
			}
		}
		if time.Now().After(deadline) || !harness.Wait(ctx, effectInterval) {
			return nil
		}
	}
}

// keyState is whether a key is still as it was before its first write.
type keyState int

const (
	unobserved keyState = iota
	unchanged
	changed
)

// observe returns the state of a contract's key on one node.
func observe(ctx context.Context, examiner *harness.Examiner, contract []harness.Clause) keyState {
	witness := contract[1].Witness
	if witness == nil {
		witness = contract[:1]
	}
	for _, clause := range witness {
		switch response := examiner.Try(ctx, clause); {
		case response.In(clause.Want):
		case response.In([]string{harness.CallSucceeded, harness.CallMismatch}):
			return changed
		default:
			return unobserved
		}
	}
	return unchanged
}
