package clients

import (
	"io"
	"net/http"
	"slices"
	"sync"

	"github.com/capsize-dev/capsize/targets/internal/resp"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program/internal/grpccall"
	"github.com/capsize-dev/capsize/targets/program/internal/template"
)

// clusterState is what the clients and probes of one cluster share.
type clusterState struct {
	*Clients
	schema    *grpccall.Schema
	redis     *resp.Server
	redirects redirectTable

	mu           sync.Mutex // guards the fields below; it is never held during a request
	results      []setupResult
	isDenied     map[*nodes.Node]bool // the node has stopped accepting the credentials in the headers
	readyKeys    map[string]bool
	alternatives map[*nodes.Node][]*nodes.Node
}

// setupResult is the response to a request of the plan's "formed".
type setupResult struct {
	template.Response
	request  template.SetupRequest
	exchange Exchange
	node     *nodes.Node // that the request was for
	key      string      // "" unless the request is for each key
}

// stateOf returns the state of a node's cluster, which the first node keeps.
func (cl *Clients) stateOf(n *nodes.Node) *clusterState {
	first := n.Cluster().Members()[0]
	kept, _ := first.Keep("templates", func() (io.Closer, error) {
		return &clusterState{
			Clients: cl, schema: grpccall.NewSchema(cl.protos, cl.config.Executable(first)), redis: resp.NewServer(cl.access),
			isDenied: map[*nodes.Node]bool{}, readyKeys: map[string]bool{},
			alternatives: map[*nodes.Node][]*nodes.Node{},
		}, nil
	})
	return kept.(*clusterState)
}

func (s *clusterState) Close() error { return nil }

// setupResponses returns the responses that a request for a key on a node may refer to, with the most specific ones last. Those of other
// nodes count too, because a token is often valid everywhere.
func (s *clusterState) setupResponses(n *nodes.Node, key string) []template.Response {
	s.mu.Lock()
	defer s.mu.Unlock()
	var general, ofNode, ofKey []template.Response
	for _, r := range s.results {
		switch {
		case r.key == "" && r.node != n:
			general = append(general, r.Response)
		case r.key == "":
			ofNode = append(ofNode, r.Response)
		case r.key == key:
			ofKey = append(ofKey, r.Response)
		}
	}
	return slices.Concat(general, ofNode, ofKey)
}

// headerFor returns the user's headers for a request to a node. Those with credentials that the node has refused are left out, because some
// servers refuse even a login that has them.
func (s *clusterState) headerFor(n *nodes.Node) http.Header {
	s.mu.Lock()
	isDenied := s.isDenied[n]
	s.mu.Unlock()
	if isDenied {
		return s.headers.Fill(nil)
	}

	values := template.Values{}
	for _, reference := range s.headers.References() {
		values[reference.Name], _ = reference.In(s.setupResponses(n, ""), nil) // without a value, the header is left out
	}
	return s.headers.Fill(values)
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
