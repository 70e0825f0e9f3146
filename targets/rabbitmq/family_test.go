package rabbitmq

import (
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/testing/securedtest"
)

type variables = map[string]string

func launched(env variables, config string) product.Launch {
	return securedtest.Launch(env, map[string]string{"/etc/rabbitmq/rabbitmq.conf": config})
}

func TestLogin(t *testing.T) {
	official := variables{"RABBITMQ_DEFAULT_USER": "u", "RABBITMQ_DEFAULT_PASS": "p", "RABBITMQ_DEFAULT_VHOST": "v"}
	bitnami := variables{"BITNAMI_APP_NAME": "rabbitmq", "RABBITMQ_PASSWORD": "p"}
	const file = "# default_user = old\ndefault_user = file # who\ndefault_pass = 'a#b'\ndefault_vhost = $(TEAM)-1\n"
	for want, launch := range map[product.Login]product.Launch{
		{}: launched(nil, ""),
		{User: "u", Password: "p", Database: "v"}:           launched(official, file),
		{User: "user", Password: "p"}:                       launched(bitnami, ""),
		{User: "file", Password: "a#b", Database: "shop-1"}: launched(variables{"TEAM": "shop"}, file),
	} {
		if got := login(launch); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestFailoverFollowsTheTickTime(t *testing.T) {
	for want, launch := range map[time.Duration]product.Launch{
		98 * time.Second: launched(nil, ""),
		23 * time.Second: launched(nil, "net_ticktime = 10"),
		14 * time.Second: launched(variables{"RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "+S 1 -kernel net_ticktime 4"}, "net_ticktime = 10"),
	} {
		if got := failoverOf(launch); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestDataDirectories(t *testing.T) {
	if got := dataOf(launched(nil, "")); !slices.Equal(got, []string{"/var/lib/rabbitmq/mnesia"}) {
		t.Errorf("by default: got %q", got)
	}
	if got := dataOf(launched(variables{"RABBITMQ_MNESIA_BASE": "/a/"}, "raft.data_dir = /b")); !slices.Equal(got, []string{"/a", "/b"}) {
		t.Errorf("got %q", got)
	}
}
