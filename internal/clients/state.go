package clients

import (
	"io"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/capsize-dev/capsize/internal/clients/grpccall"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// clusterState is what the clients and probes of one cluster share.
type clusterState struct {
	*Clients
	schema    *grpccall.Schema
	redis     *resp.Server
	redirects redirectTable
	ids       idTable

	probes, renamedKeys atomic.Int64 // how many there have been
	hasDeferred         atomic.Bool  // a deferred write has been reported

	mu           sync.Mutex   // guards the fields below; it is never held during a request
	results      setupResults // except those for each key
	sessions     map[*nodes.Node]*loginState
	keys         map[string]*keySetup
	ongoing      []*sharedSetup
	sampleKey    setupResults // of a key whose requests have all created their objects
	alternatives map[*nodes.Node][]*nodes.Node
}

// setupStep is a request of the plan's "formed", with its position there.
type setupStep struct {
	request template.SetupRequest
	index   int
}

// setupResult is the response to a setupStep.
type setupResult struct {
	template.Response
	setupStep
	values   template.Values
	exchange Exchange
	node     *nodes.Node // that the request was for
}

// supplies reports whether the response has the value of any of the references.
func (r setupResult) supplies(references []template.Reference) bool {
	return slices.ContainsFunc(references, func(reference template.Reference) bool {
		_, err := reference.In([]template.Response{r.Response}, r.values)
		return err == nil
	})
}

// setupResults is a list in which later results override earlier ones.
type setupResults []setupResult

func (all setupResults) responses() (responses []template.Response) {
	for _, r := range all {
		responses = append(responses, r.Response)
	}
	return responses
}

func (all setupResults) cookies() (cookies jar) {
	for _, r := range all {
		cookies = cookies.with(r.Visit.Cookies)
	}
	return cookies
}

// inOrder returns the last result of each step, in the order of the plan.
func (all setupResults) inOrder() setupResults {
	all = slices.Clone(all)
	slices.Reverse(all)
	slices.SortStableFunc(all, func(a, b setupResult) int { return a.index - b.index })
	return slices.CompactFunc(all, func(a, b setupResult) bool { return a.index == b.index })
}

// stateOf returns the state of a node's cluster, which the first node keeps.
func (cl *Clients) stateOf(n *nodes.Node) *clusterState {
	first := n.Cluster().Members()[0]
	kept, _ := first.Keep("templates", func() (io.Closer, error) {
		return &clusterState{
			Clients: cl, schema: grpccall.NewSchema(cl.protos, cl.config.Executable(first)), redis: resp.NewServer(cl.access),
			sessions: map[*nodes.Node]*loginState{}, keys: map[string]*keySetup{},
			alternatives: map[*nodes.Node][]*nodes.Node{},
		}, nil
	})
	return kept.(*clusterState)
}

func (s *clusterState) Close() error { return nil }

// resultsFor returns the results that a request to a node may use. Those of other nodes count too, because a token is often valid
// everywhere.
func (s *clusterState) resultsFor(n *nodes.Node) setupResults {
	s.mu.Lock()
	defer s.mu.Unlock()
	var others, own setupResults
	for _, r := range s.results {
		if r.node == n {
			own = append(own, r)
		} else {
			others = append(others, r)
		}
	}
	return append(others, own...)
}

// alternativesTo returns the other nodes in the order in which they are tried after a node has rejected a request. The order outlasts a
// client, which is replaced after each timeout.
func (s *clusterState) alternativesTo(first *nodes.Node) []*nodes.Node {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.alternatives[first] == nil {
		all := first.Cluster().Members()
		i := slices.Index(all, first)
		s.alternatives[first] = slices.Concat(all[i+1:], all[:i])
	}
	return s.alternatives[first]
}

// avoid makes a node the last alternative to another.
func (s *clusterState) avoid(first, unhelpful *nodes.Node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	others := slices.DeleteFunc(slices.Clone(s.alternatives[first]), func(n *nodes.Node) bool { return n == unhelpful })
	s.alternatives[first] = append(others, unhelpful)
}
