package project

import (
	"fmt"
	"testing"
)

func TestDifferencesHasOnlyWhatIsNotShared(t *testing.T) {
	db := func(policy string) *Container {
		return &Container{
			Service: "db", Image: "redis:8", Env: map[string]string{"MODE": "same"},
			Command: []string{"sh", "-c", "redis-server --appendonly yes --appendfsync " + policy},
		}
	}
	cache := &Container{Service: "cache", Image: "memcached"}
	got := Differences([]*Project{{Containers: []*Container{db("no")}}, {Containers: []*Container{cache, db("always"), db("always")}}})

	want := "[[db: replicas=1 db: --appendfsync no] [the service cache db: replicas=2 db: --appendfsync always]]"
	if fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
