package program

import "github.com/capsize-dev/capsize/harness"

// application returns nil if the clients connect to a datastore. own is what their templates declare.
func (t *composeTarget) application(own *harness.Application) *harness.Application {
	if own == nil && (t.serving.clients.Protocol().Family != nil || len(t.roles) == 1 || t.roles[0].HasLeader) {
		return nil
	}
	var a harness.Application
	if own != nil {
		a = *own
	}
	for _, role := range t.roles[1:] {
		a.Dependencies = append(a.Dependencies, role.Name)
	}
	return &a
}
