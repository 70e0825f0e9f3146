package sqlcluster

import "testing"

func TestAChainOfReplicasEndsAtItsPrimary(t *testing.T) {
	replicaOf := func(source string) Role { return Role{IsReadOnly: true, Source: source} }
	for name, c := range map[string]struct {
		roles map[string]Role
		want  string
	}{
		"a primary":                    {map[string]Role{}, "c"},
		"a cascade":                    {map[string]Role{"c": replicaOf("a"), "a": replicaOf("b")}, "b"},
		"a writable replica":           {map[string]Role{"c": {Source: "b"}}, "b"},
		"a ring":                       {map[string]Role{"c": {Source: "b"}, "b": {Source: "c"}}, "b"},
		"a ring with a passive member": {map[string]Role{"c": {Source: "b"}, "b": replicaOf("c")}, "c"},
		"a replica of a ring":          {map[string]Role{"c": {Source: "e"}, "e": {Source: "d"}, "d": {Source: "e"}}, "d"},
		"a switchover":                 {map[string]Role{"c": replicaOf("a"), "a": replicaOf("c")}, "a"},
	} {
		if got := followSources("c", func(name string) Role { return c.roles[name] }); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestASlowRequestDoesNotUndoAPromotion(t *testing.T) {
	var m memory
	beforePromotion := m.beginRequest()
	afterPromotion := m.beginRequest()
	afterPromotion(Role{})
	beforePromotion(Role{IsReadOnly: true, Source: "n2"})
	if role := m.recall(); !role.isPrimary() {
		t.Errorf("the role is %+v, want a primary", role)
	}

	m.beginRequest()(Role{IsReadOnly: true, Source: "n3"})
	if role := m.recall(); role.Source != "n3" {
		t.Errorf("the role is %+v, want a replica of n3", role)
	}
}
