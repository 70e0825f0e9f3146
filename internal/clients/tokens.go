package clients

import (
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/secret"
)

// referencesWithin returns the references with which a call may take values from the responses to its own requests.
func (cl *Clients) referencesWithin(call template.Call) (all []template.Reference) {
	requests := call.Requests()
	if read, exists := cl.calls.Find(call.Datatype, template.FromRead); exists && call.Uses(template.FromRead) {
		requests = append(requests, read.Requests()...)
	}
	for _, t := range requests {
		all = append(all, referencesTo(t, template.FromPrevious)...)
		all = append(all, referencesTo(t, template.FromRead)...)
	}
	return all
}

// learnTokens treats the credentials in a response as secrets. That cannot wait until a request sends them, because the response itself
// is quoted and truncated before.
func (r *requester) learnTokens(response template.Response, values template.Values) {
	learn := func(value, placeholder string) {
		secret.LearnToken(value, placeholder)
		replay.NoteSecret(value, placeholder)
	}
	for _, reference := range r.references {
		for _, credential := range reference.CredentialsIn(response, values) {
			if !shortNumber.MatchString(credential) {
				learn(credential, "{"+reference.Name+"}")
			}
		}
	}
	for _, c := range response.Visit.Cookies {
		if isSecret(c) {
			learn(secretOf(c), placeholderOf(c))
		}
	}
}
