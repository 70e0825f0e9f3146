package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/clients"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/valuerange"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Exchange is a request that a template has produced, with its response. Neither contains a secret.
type Exchange struct {
	Node     string
	Request  string
	Response string // or why there is none
}

// RuleResult is the result of testing one rule of a contract.
type RuleResult struct {
	Rule      string
	Broken    error      // nil if the rule holds
	Exchanges []Exchange // what capsize has sent for the rule, if the plan has templates
}

// Examine starts the cluster of a user's server, and tests each rule of the workload's contract on one node that serves clients.
// It tells the result of each rule. An error means that it could not continue.
//
// Unlike the check before a run, it tolerates nothing: a response that is still stale after the operation timeout breaks its rule.
func Examine(ctx context.Context, test harness.Test, tell func(RuleResult)) (err error) {
	about := harness.AboutOf(test.Target)
	if about.Command == "" {
		return advice.Refuse("%s is a built-in target, so there is no contract to test", test.Target.Name()).
			Tryf("end the command line with -- COMMAND, and use %s or %s",
				remedy.Set("speaks", "PROTOCOL"), remedy.Set("client", "COMMAND"))
	}
	if about.NoContract || test.Workload.Contract == nil && (about.Application == nil || len(about.Application.Requests) == 0) {
		return advice.Refuse("there is no contract to test for %s with the workload %s", test.Target.Name(), test.Workload.Name).
			Tryf("choose another %s, such as register", remedy.Set("workload"))
	}
	if _, err := harness.Plan(test); err != nil {
		return err
	}
	secrets := secret.New(secret.NamesInRun(test.Target, test.Env)...)
	defer func() { err = secrets.Error(err) }()

	if about.Application != nil {
		if from := test.Workload.ContractFrom; from != nil {
			test.Workload.Contract = valuerange.NewContracts(from)
		}
		test.StartTimeout = cmp.Or(test.StartTimeout, applicationStartTimeout)
	}
	extraLine := make(chan error, 1) // it is reported once
	cluster, err := startForContract(ctx, test, extraLine)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cluster.Stop(context.WithoutCancel(ctx))) }()

	e := examination{test: test, node: writableNode(ctx, test, cluster), secrets: secrets, report: tell}
	e.tellSetup()
	e.tellRequests(ctx)
	if test.Workload.Contract == nil {
		return ctx.Err()
	}
	e.examiner = harness.NewExaminer(test, e.node)
	defer e.examiner.Close()
	clauses := test.Workload.Contract(clients.ReservedKey)
	e.whileHealthy(ctx, clauses)

	// How the built-in clients classify errors does not depend on the user's code.
	if clients.DependsOnUser(about.Client) {
		if err := e.underFaults(ctx, clauses[0].Call); err != nil {
			return err
		}
	}

	e.examiner.Close() // which reads a client's last lines
	t, _ := test.Target.(*target)
	if extra := pending(extraLine); ctx.Err() == nil && (extra != nil || t != nil && len(t.plan.Client) > 0) {
		e.tell("The client writes exactly one line for each request", extra, nil)
	}
	return ctx.Err()
}

// applicationStartTimeout allows for an application's dependencies and migrations.
const applicationStartTimeout = 2 * time.Minute

// startForContract starts the cluster of a test. extraLine receives the error of a client that breaks its protocol.
func startForContract(ctx context.Context, test harness.Test, extraLine chan<- error) (harness.Cluster, error) {
	// The contract is the same in every runtime, so only images and datastores that are not installed need containers.
	test.Runtime = harness.NativeRuntime
	if roles, has := test.Target.(*roleSet); has && roles.Installed() != nil || test.Image != "" {
		test.Runtime = plans.Runtimes(test.Target)[0]
	}
	built, err := harness.Build(ctx, test)
	if err != nil {
		return nil, err
	}
	report := func(e harness.Event) {
		if e.Kind == harness.ClientFailed {
			extraLine <- errors.New(e.Text)
		}
	}
	starting, cancel := context.WithTimeout(ctx, cmp.Or(test.StartTimeout, 20*time.Second))
	defer cancel()
	return test.Target.Start(starting, harness.Env{Nodes: test.Nodes, Runtime: test.Runtime, Workload: test.Workload, Event: report, Servers: built})
}

// electionTimeout is how long writableNode looks for a node.
const electionTimeout = 5 * time.Second

// writableNode returns a node that responds to a write, or else the first node that serves clients. A cluster may be ready for reads
// before it has elected a leader, and only the leader may accept writes.
func writableNode(ctx context.Context, test harness.Test, cluster harness.Cluster) harness.Node {
	roles := harness.RolesOf(cluster.Nodes())
	serving := slices.DeleteFunc(slices.Clone(cluster.Nodes()), func(n harness.Node) bool { return !roles.Serves(n.Name()) })
	if test.Workload.Contract == nil {
		return serving[0]
	}

	ctx, cancel := context.WithTimeout(ctx, electionTimeout)
	defer cancel()
	if n, err := harness.FirstWritable(ctx, test.Workload, serving, test.OpTimeout); err == nil {
		return n
	}
	if cl := clientsOf(test.Target); cl != nil { // the server may acknowledge writes with a redirect
		cl.TestRedirects(ctx, test, serving)
	}
	if n, err := harness.AwaitWritable(ctx, test.Workload, serving, test.OpTimeout); err == nil {
		return n
	}
	return serving[0]
}

// clientsOf returns the clients of a user's server, or nil for any other target.
func clientsOf(of harness.Target) *clients.Clients {
	switch t := of.(type) {
	case *target:
		return t.clients
	case *roleSet:
		return t.speaker.clients
	case *composeTarget:
		return t.serving.clients
	}
	return nil
}

// TestRequests is [clients.Clients.TestRequests].
func (t *target) TestRequests(ctx context.Context, test harness.Test, serving []harness.Node) error {
	return clientsOf(t).TestRequests(ctx, test, serving)
}

// TestRequests is [clients.Clients.TestRequests].
func (s *roleSet) TestRequests(ctx context.Context, test harness.Test, serving []harness.Node) error {
	return clientsOf(s).TestRequests(ctx, test, serving)
}

// TestRequests is [clients.Clients.TestRequests].
func (t *composeTarget) TestRequests(ctx context.Context, test harness.Test, serving []harness.Node) error {
	return clientsOf(t).TestRequests(ctx, test, serving)
}

// examination is the state of [Examine].
type examination struct {
	test     harness.Test
	node     harness.Node
	examiner *harness.Examiner
	secrets  *secret.Redactor
	report   func(RuleResult)
}

func (e examination) tell(rule string, broken error, exchanges []clients.Exchange) {
	result := RuleResult{Rule: rule, Broken: broken}
	for _, sent := range exchanges {
		shown := Exchange{Node: sent.Node, Request: e.secrets.Redact(sent.Request), Response: e.secrets.Redact(sent.Response)}
		result.Exchanges = append(result.Exchanges, shown)
	}
	e.report(result)
}

// tellSetup shows the requests of "formed". They have succeeded, because the cluster has started.
func (e examination) tellSetup() {
	cl := clientsOf(e.test.Target)
	if cl == nil {
		return
	}
	if exchanges := cl.SetupExchanges(nodeOf(e.node)); len(exchanges) > 0 {
		e.tell("The requests that set up the cluster succeed", nil, exchanges)
	}
}

// tellRequests shows each named call with its responses.
func (e examination) tellRequests(ctx context.Context) {
	cl := clientsOf(e.test.Target)
	if cl == nil {
		return
	}
	for _, trial := range cl.TryRequests(ctx, e.node, e.test.OpTimeout) {
		var broken error
		if trial.Err != nil {
			broken = e.secrets.Error(fmt.Errorf("request   %s\nresponse  %s", trial.Last.Request, trial.Failure()))
		}
		if ctx.Err() == nil {
			e.tell("The request "+trial.Name+" succeeds", broken, trial.Exchanges)
		}
	}
}

// try makes the call of a clause, and returns what its templates have sent.
func (e examination) try(ctx context.Context, c harness.Clause) (response harness.Response, sent []clients.Exchange) {
	sent = clients.Transcribe(ctx, func(ctx context.Context) { response = e.examiner.Try(ctx, c) })
	return response, sent
}

// whileHealthy tries the clauses. To say that an optional operation is unsupported breaks no rule.
func (e examination) whileHealthy(ctx context.Context, clauses []harness.Clause) {
	responses := make([]harness.Response, len(clauses))
	exchanges := make([][]clients.Exchange, len(clauses))
	supported := map[string]bool{}
	for i, c := range clauses {
		if c.Tests != "" && !supported[c.Tests] && e.test.Workload.Optional[c.Tests] != "" {
			continue // it would wait for the effect of a call that had none
		}
		responses[i], exchanges[i] = e.try(ctx, c)
		if responses[i].Outcome != harness.CallUnsupported {
			supported[c.Call.F] = true
		}
	}
	if ctx.Err() != nil {
		return
	}

	var missing []string
	for i, c := range clauses {
		switch f := c.Operation(); {
		case responses[i].Outcome == "": // it was skipped
		case supported[f] || e.test.Workload.Optional[f] == "":
			e.tell(c.Rule, breach(c, responses[i]), exchanges[i])
		case !slices.Contains(missing, f):
			missing = append(missing, f)
			e.tell("The optional operation "+f+" is reported as unsupported, so runs leave it out", nil, exchanges[i])
		}
	}
}

// underFaults tests what the client reports when the server is paused, and then when it is killed.
func (e examination) underFaults(ctx context.Context, read harness.Call) error {
	write := func() harness.Call { return e.test.Workload.Contract(clients.ReservedKey)[1].Call }
	try := func(rule string, call harness.Call, want ...string) {
		c := harness.Clause{Rule: rule, Call: call, Want: want}
		if response, exchanges := e.try(ctx, c); ctx.Err() == nil {
			e.tell(rule, breach(c, response), exchanges)
		}
	}

	server, err := e.node.(*nodes.Node).Process(serverProcess)
	if err != nil {
		return err
	}
	if err := server.(harness.Pauser).Pause(ctx); err != nil {
		return err
	}
	try("A request to a paused server is reported as indeterminate (info)", write(), harness.CallUnknown)

	if err := server.(harness.Killer).Kill(ctx); err != nil {
		return err
	}
	try("A write to a killed server does not succeed", write(), harness.CallFailed, harness.CallUnknown)
	try("A read from a killed server returns an error, not an empty result", read, harness.CallFailed, harness.CallUnknown)
	return nil
}

// breach returns an error if a response is not the one that a clause wants.
func breach(c harness.Clause, r harness.Response) error {
	if r.In(c.Want) {
		return nil
	}
	outcome := r.Outcome
	if outcome == "null" && c.Call.Value != nil {
		outcome = harness.CallSucceeded
	}
	return fmt.Errorf("request   %s\nresponse  %s\noutcome   %s\nexpected  %s", r.Request, r.Text, outcome, strings.Join(c.Want, " or "))
}

// pending returns the error that is waiting in a channel, or nil.
func pending(errs <-chan error) error {
	select {
	case err := <-errs:
		return err
	default:
		return nil
	}
}
