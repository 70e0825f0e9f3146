package imagename

import (
	"slices"
	"testing"
)

func TestAStandInReplacesOnlyItsOwnImage(t *testing.T) {
	for image, want := range map[string]bool{
		"redis:8": true, "library/redis": true, "valkey/valkey:8": true, "registry.example/etcd-development/etcd:v3": true,
		"shop/redis:dev": false, "bitnami/etcd": false, "registry.example/redis": false,
	} {
		if got := Candidates(image, ""); slices.Contains(got, StandIn(image)) != want {
			t.Errorf("the candidates for %s are %q", image, got)
		}
	}
	for override, want := range map[string]bool{"nats:2.10": true, "shop/nats:2.10": false} {
		if got := Candidates("nats:2.14", override); slices.Contains(got, "capsize-standin/nats:2.10") != want {
			t.Errorf("the candidates for the override %s are %q", override, got)
		}
	}
}

func TestTheStandInOfTheSameVersionIsPreferred(t *testing.T) {
	for _, c := range []struct {
		image, override string
		want            []string
	}{
		{"cassandra:4.1", "", []string{"cassandra:4.1", "capsize-standin/cassandra:4.1", "capsize-standin/cassandra"}},
		{"cassandra", "", []string{"cassandra", "capsize-standin/cassandra"}},
		{"cassandra:5.0", "cassandra:4.1", []string{"cassandra:4.1", "capsize-standin/cassandra:4.1"}},
	} {
		if got := Candidates(c.image, c.override); !slices.Equal(got, c.want) {
			t.Errorf("the candidates for %s with the override %q are %q, want %q", c.image, c.override, got, c.want)
		}
	}
}
