package clients

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/valuerange"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// namedKeys is how many keys the named calls share. They are not those of a datatype, whose reads would then return unknown values.
const namedKeys = 10

// probeValue returns a value that the cluster has not been sent.
func (s *clusterState) probeValue() int64 { return valuerange.RequestProbes + s.probes.Add(1) }

// Request implements [harness.RequestClient].
func (c *templateClient) Request(ctx context.Context, name string, value int64) error {
	// A hash keeps calls that take turns from having separate keys. The probes share a key, so that one finds what another has created.
	var number uint32
	if value < valuerange.RequestProbes {
		number = crc32.ChecksumIEEE(fmt.Append(nil, value)) % namedKeys
	}
	_, err := c.carry(ctx, call{F: name, Key: fmt.Sprint("u", number), Value: value})
	return err
}

// requests returns the named calls in the order of the plan.
func (cl *Clients) requests() (all []harness.Request) {
	if cl.calls == nil {
		return nil
	}
	for _, call := range cl.calls.Named() {
		all = append(all, harness.Request{Name: call.F, Writes: call.Writes()})
	}
	return all
}

// ping returns nil if the node's server responds, and changes nothing. A connection alone shows little, because Docker accepts them all.
//
// It sends the first GET or HEAD that begins a named call and needs no value, and accepts a status below 500. Without such a request, it
// sends GET /, and accepts any status except 502 to 504.
func (r *requester) ping(ctx context.Context) error {
	if r.plan.Speaks != string(template.HTTP) {
		return Listens(ctx, r.node)
	}

	t, _ := template.Parse("ready", "GET /", template.HTTP, nil) // it is valid
	isOfPlan := false
	for _, call := range slices.Backward(r.calls.Named()) {
		if first := call.Requests()[0]; first.IsSafe() && !slices.ContainsFunc([]string{"key", "value", template.FromFormed}, first.Uses) {
			t = first
			isOfPlan = true
		}
	}
	response, err := r.send(ctx, r.node, t, template.Values{}, readOnly)
	if err == nil && (response.IsUnavailable() || isOfPlan && response.BlamesServer()) {
		return fmt.Errorf("the response to %s was %s", t.Summary(), response.Describe(r.quote))
	}
	return err
}

// How long the named calls are tried before the load. A worker may start much later than the service that the clients reach.
const (
	rejectionTimeout = 5 * time.Second
	warmUpTimeout    = 30 * time.Second
	trialInterval    = 500 * time.Millisecond
)

// RequestTrial is what a named call got from a healthy cluster.
type RequestTrial struct {
	Name      string
	Err       error      // nil if it has succeeded on a node
	Exchanges []Exchange // of the success, or else of the last attempt
	Last      Exchange   // its Response is empty if none arrived

	response template.Response
}

// mayNeedTime reports whether the failure is typical of an application that is still starting.
func (t RequestTrial) mayNeedTime() bool {
	return t.Last.Response == "" || t.response.BlamesServer() || errors.Is(t.Err, harness.ErrPending)
}

func (t RequestTrial) isSettled() bool {
	return t.Name != "" && (t.Err == nil || errors.Is(t.Err, harness.ErrRateLimited))
}

// TryRequests sends the named calls in rounds, because one may depend on another, until each has succeeded or the time is up.
func (cl *Clients) TryRequests(ctx context.Context, serving harness.Node, timeout time.Duration) []RequestTrial {
	requests := cl.requests()
	member, isOurs := serving.(interface{ Cluster() *nodes.Cluster }) // a runtime may wrap a *nodes.Node
	if !isOurs || requests == nil {
		return nil
	}
	var perNode []*templateClient
	for _, n := range member.Cluster().Members() {
		c := cl.newTemplateClient(n)
		defer func() { _ = c.Close() }()
		perNode = append(perNode, c)
	}

	trials := make([]RequestTrial, len(requests))
	for began := time.Now(); ; {
		var limit time.Duration
		for i, request := range requests {
			for _, c := range perNode {
				if !trials[i].isSettled() {
					trials[i] = c.try(ctx, request.Name, timeout)
				}
			}
			switch {
			case trials[i].isSettled():
			case trials[i].mayNeedTime():
				limit = warmUpTimeout
			default:
				limit = max(limit, rejectionTimeout)
			}
		}
		if time.Since(began) >= limit || !harness.Wait(ctx, trialInterval) {
			return trials
		}
	}
}

func (c *templateClient) try(ctx context.Context, name string, timeout time.Duration) RequestTrial {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	r := c.requester
	trial := RequestTrial{Name: name}
	trial.Exchanges = Transcribe(ctx, func(ctx context.Context) { trial.Err = c.Request(ctx, name, r.probeValue()) })
	trial.Last = r.last
	trial.response = r.lastResponse
	return trial
}

// TestRequests refuses a plan with a named call that never succeeds, even without a fault. A timeout or a rate limit is left to the run.
func (cl *Clients) TestRequests(ctx context.Context, test harness.Test, serving []harness.Node) error {
	for _, trial := range cl.TryRequests(ctx, serving[0], test.OpTimeout) {
		if err := trial.refusal(); err != nil && ctx.Err() == nil {
			return cl.Secrets.Error(err)
		}
	}
	return ctx.Err()
}

func (t RequestTrial) refusal() error {
	if t.isSettled() || t.Last.Response == "" && !errors.As(t.Err, new(unresolvedError)) {
		return nil
	}

	do := remedy.Textf("correct the template for %s, or remove it", t.Name)
	switch {
	case errors.Is(t.Err, harness.ErrPending):
		do = remedy.Textf("correct the line with until, or give the work more time, as with %s", remedy.Set("op-timeout", "30s"))
	case t.response.DeniesAccess():
		do = remedy.Textf("log in with %s, %s or %s, and check the credentials", remedy.Set("formed"), remedy.Set("header"), remedy.Set("login"))
	}
	exchange := remedy.Text{{Label: "sent"}, {Literal: oneLine(t.Last.Request)}, {Label: "got"}, {Literal: t.Failure()}}
	return advice.Refuse("the request %s never succeeded, even without a fault%s", t.Name, exchange).
		Tryf("%s"+remedy.NextLine+"(%s skips this check)", do, remedy.Set("no-contract"))
}

// Failure returns the response of an unsuccessful trial in one line, with what is wrong with it.
func (t RequestTrial) Failure() string { return oneLine(withoutOutcome(t.Err)) }

func oneLine(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }), " ")
}
