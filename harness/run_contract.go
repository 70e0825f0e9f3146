package harness

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// The timing of the contract check before a run. A healthy cluster needs a single round, and none of these.
const (
	contractTimeout   = 5 * time.Second        // while no write is answered, as during a first election
	contractRetries   = time.Second            // once a write has been answered
	contractPause     = 250 * time.Millisecond // between rounds
	contractCatchUp   = 500 * time.Millisecond // for a node to apply the writes of a round
	backgroundCatchUp = 3 * time.Second        // the same for an application, which may apply them in the background
)

// standing is what a response shows about a clause. Of the responses of all nodes and rounds, the greatest counts. A follower may
// refuse what its leader supports, and if only some nodes misbehave, that is a bug for the load to find.
type standing int

const (
	untried standing = iota
	inconclusive
	unsupported
	tolerated
	breached
	ignored // the call took effect although it had to be rejected
	upheld
)

// clauseResult is the response to the call of a clause.
type clauseResult struct {
	clause   Clause
	response Response
	standing standing
	node     string
}

func resultOf(c Clause, response Response) clauseResult {
	result := clauseResult{clause: c, response: response, standing: breached}
	switch {
	case response.In(c.Want):
		result.standing = upheld
	case response.In(c.Tolerated):
		result.standing = tolerated
	case response.Outcome == CallUnsupported:
		result.standing = unsupported
	case response.Outcome == CallFailed, response.Outcome == CallUnknown:
		result.standing = inconclusive
	}
	return result
}

// broken reports whether the result rules out the clause's operation.
func (c clauseResult) broken() bool { return c.standing == unsupported || c.standing == breached }

func (c clauseResult) omission() record.Omission {
	o := record.Omission{F: c.clause.Operation(), Request: c.response.Request, Response: c.response.Text}
	switch {
	case c.standing == unsupported:
		o.Reason = "the server does not support " + o.F
	case c.response.Outcome == CallMalformed && remedy.Of(c.response.err) != "":
		o.Reason = "the response to " + c.clause.Call.F + " is unclear; " + remedy.Of(c.response.err)
	case c.response.Outcome == CallMalformed:
		o.Reason = "the response to " + c.clause.Call.F + " is not a valid result"
	case c.clause.Breach != "":
		o.Reason = "the server " + c.clause.Breach
	default:
		o.Reason = "the server gave an unexpected response to " + c.clause.Call.F
	}
	return o
}

// checkContract tests the workload's contract on the healthy cluster of a user's server, and leaves out the operations that break it.
// It refuses the run if the workload cannot do without one of them.
func (r *run) checkContract(ctx context.Context) error {
	about := AboutOf(r.test.Target)
	if w := r.test.Workload; about.Operations != nil && w.Contract != nil && lagCheckerOf(w.Checker) != nil {
		r.info.UnverifiedRead = &record.UnverifiedRead{F: w.Contract("")[0].Call.F}
	}
	if about.Command == "" || about.NoContract || r.test.Workload.Contract == nil {
		return nil
	}
	r.info.UnverifiedConditions = unverifiedConditions(r.test.Workload.Contract(""), nil)
	if r.test.NoContract {
		return nil
	}
	r.watcher.detail("checking which operations the server supports")
	results := r.examineCluster(ctx)
	if ctx.Err() != nil || r.lost.Err() != nil { // the load reports a lost cluster
		return ctx.Err()
	}

	for _, result := range results {
		isWanted := !slices.Contains(r.test.Without, result.clause.Operation())
		if result.standing == ignored && isWanted && r.info.IgnoredCondition == nil {
			r.info.IgnoredCondition = &record.IgnoredCondition{
				Node: result.node, Breach: result.clause.Breach, Request: result.response.Request,
				Response: result.response.Text,
			}
		}
		if !result.broken() {
			continue
		}
		if result.standing == breached && result.clause.Required && isWanted {
			return r.test.untestable(result.omission())
		}
		if err := r.leaveOut(result.omission()); err != nil {
			return err
		}
	}

	r.verifyRead(results)
	r.info.UnverifiedConditions = unverifiedConditions(r.test.Workload.Contract(""), results)
	if i := slices.IndexFunc(results, r.undecided); i >= 0 {
		response := results[i].response
		r.event(Event{Kind: Noticed, Text: fmt.Sprintf("the contract check was inconclusive: the response to %#q was %#q", response.Request, response.Text)})
	}
	return nil
}

// examineApplication lets the target try its named requests, and then measures the reads.
func (r *run) examineApplication(ctx context.Context) error {
	if r.info.Application == nil || r.test.NoContract || AboutOf(r.test.Target).NoContract {
		return nil
	}
	tester, canTest := r.test.Target.(interface {
		TestRequests(context.Context, Test, []Node) error
	})
	if canTest {
		if err := tester.TestRequests(ctx, r.test, r.serving); err != nil {
			return err
		}
	}
	r.measureReads(ctx)
	return ctx.Err()
}

// unverifiedConditions returns the conditional operations of a contract that did not succeed in its results, if there are any.
func unverifiedConditions(clauses []Clause, results []clauseResult) []string {
	var unverified []string
	for _, c := range clauses {
		succeeded := func(r clauseResult) bool {
			return r.clause.Call.F == c.Call.F && r.response.In([]string{CallSucceeded})
		}
		if c.isConditional() && !slices.ContainsFunc(results, succeeded) && !slices.Contains(unverified, c.Call.F) {
			unverified = append(unverified, c.Call.F)
		}
	}
	return unverified
}

// verifyRead records whether a read returned what had been written. If it did not, the server may only be stale, so the load decides.
func (r *run) verifyRead(results []clauseResult) {
	read := r.info.UnverifiedRead
	if read == nil {
		return
	}
	afterWrite := slices.IndexFunc(results, func(c clauseResult) bool {
		return c.clause.Operation() == read.F && !slices.Equal(c.clause.Want, results[0].clause.Want)
	})
	if afterWrite < 0 {
		return
	}

	switch result := results[afterWrite]; result.standing {
	case upheld:
		r.info.UnverifiedRead = nil
	case tolerated:
		read.Request = result.response.Request
		read.Response = result.response.Text
	default:
	}
}

// undecided reports whether the check has learned nothing about a clause whose operation the run uses.
func (r *run) undecided(c clauseResult) bool {
	return c.standing == inconclusive && !isLeftOut(r.info.LeftOut, c.clause.Operation())
}

// examineCluster returns the best result for each clause. It makes further rounds, on new keys, while the cluster may still be starting.
func (r *run) examineCluster(ctx context.Context) []clauseResult {
	latest := time.Now().Add(contractTimeout)
	deadline := latest
	var best []clauseResult
	for round := 1; ; round++ {
		for _, results := range r.examineNodes(ctx, round) {
			if best == nil {
				best = results
			}
			for i, result := range results {
				if result.standing > best[i].standing {
					best[i] = result
				}
			}
		}

		if r.testRedirects(ctx) && time.Now().Before(latest) {
			continue // the clients now understand more of the responses
		}
		if soon := time.Now().Add(contractRetries); slices.ContainsFunc(best, answeredWrite) && soon.Before(deadline) {
			deadline = soon
		}
		if !r.worthRepeating(best) || time.Until(deadline) < 2*contractPause || r.lost.Err() != nil || !Wait(ctx, contractPause) {
			return best
		}
	}
}

// testRedirects lets the target find out whether writes take effect before the redirects that it has seen. It reports whether the target
// has learned anything.
func (r *run) testRedirects(ctx context.Context) bool {
	tester, canTest := r.test.Target.(interface {
		TestRedirects(context.Context, Test, []Node) bool
	})
	return canTest && tester.TestRedirects(ctx, r.test, r.serving)
}

func answeredWrite(c clauseResult) bool {
	return c.standing > inconclusive && slices.Contains(c.clause.Want, CallSucceeded)
}

// worthRepeating reports whether another round could change what the run does. A server that is still starting may respond with 404 to
// everything, so one such response does not end the run.
func (r *run) worthRepeating(results []clauseResult) bool {
	dropped := map[string]bool{} // optional operations
	for _, c := range results {
		f := c.clause.Operation()
		optional := r.test.Workload.Optional[f] != ""
		if c.standing == breached && !optional {
			return false
		}
		if r.info.Application != nil && c.response.isRateLimited() { // more keys would only use up what the limit leaves for the load
			return false
		}
		if c.standing == ignored || c.broken() && optional {
			dropped[f] = true
		}
	}
	return slices.ContainsFunc(results, func(c clauseResult) bool {
		return (c.standing == inconclusive || c.standing == unsupported) && !dropped[c.clause.Operation()]
	})
}

// examineNodes tries the clauses on all nodes at once, each on keys of its own.
func (r *run) examineNodes(ctx context.Context, round int) [][]clauseResult {
	results := make([][]clauseResult, len(r.serving))
	var group sync.WaitGroup
	for i, node := range r.serving {
		clauses := r.test.Workload.Contract(fmt.Sprintf("capsize-%s-%d", node.Name(), round))
		group.Go(func() { results[i] = r.examineNode(ctx, node, clauses) })
	}
	group.Wait()
	return results
}

func (r *run) examineNode(ctx context.Context, node Node, clauses []Clause) []clauseResult {
	examiner := newExaminer(r.test, node, r.secrets, contractCatchUp)
	defer examiner.Close()
	isApplication := r.info.Application != nil
	if isApplication {
		examiner.catchUp = backgroundCatchUp
		examiner.timeout = max(examiner.timeout, generousTimeout) // its first requests fill caches and set up keys
	}

	results := make([]clauseResult, len(clauses))
	skipped := leftOutOperations(r.info.LeftOut)
	for i, c := range clauses {
		if slices.Contains(skipped, c.Operation()) {
			continue
		}
		began := time.Now()
		results[i] = resultOf(c, examiner.Try(ctx, c))
		results[i].node = node.Name()
		if results[i].standing == breached && results[i].response.succeeded() && c.Effect != nil &&
			examiner.Try(ctx, *c.Effect).In(c.Effect.Want) {
			results[i].standing = ignored
		}
		if results[i].broken() || results[i].standing == ignored { // the later clauses assume what this one tests
			skipped = append(skipped, c.Operation())
		}

		// The later clauses assume the first write, and an application's 404 for the missing key would pass for a missing operation.
		if isApplication && (i == 1 && results[i].standing == inconclusive || results[i].response.isRateLimited()) {
			break
		}
		// A node that does not respond costs one timeout in each round.
		if ctx.Err() != nil || results[i].standing == inconclusive && time.Since(began) >= min(r.test.OpTimeout, contractRetries) {
			break
		}
	}
	return results
}

// isConditional reports whether a clause expects the success of an operation that a server may reject, such as a compare-and-set.
func (c Clause) isConditional() bool {
	return slices.Contains(c.Want, CallSucceeded) && slices.Contains(c.Tolerated, CallMismatch)
}
