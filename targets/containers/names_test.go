package containers

import "testing"

func TestTheFirstNameserverCounts(t *testing.T) {
	for config, want := range map[string]string{
		"search corp\nnameserver 127.0.0.11\noptions ndots:0\n":                  "127.0.0.11",
		"# nameserver 127.0.0.53\nnameserver 10.89.0.1\nnameserver 127.0.0.53\n": "10.89.0.1",
		"nameserver\n": "invalid IP",
	} {
		if got := firstNameserver(config).String(); got != want {
			t.Errorf("%q: got %s, want %s", config, got, want)
		}
	}
}
