package kafka

import (
	"maps"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness/record"
)

func TestTheSettingsThatAreRisky(t *testing.T) {
	careless := record.Options{flushMessages: neverFlush, minInSync: "1", uncleanElections: "true", offsetsReplicas: "1", transactionReplicas: "3"}
	careful := record.Options{flushMessages: "1", minInSync: "2", uncleanElections: "false", offsetsReplicas: "3", transactionReplicas: "3"}
	for _, c := range []struct {
		config  record.Options
		brokers int
		want    []string
	}{
		{careless, 3, []string{flushMessages, minInSync, uncleanElections, offsetsReplicas}},
		{careless, 1, []string{flushMessages}},
		{careful, 3, nil},
		{record.Options{minInSync: "3"}, 3, []string{minInSync}},
	} {
		var risky []string
		for _, s := range settingsOf(c.config, c.brokers) {
			if s.Risk != nil {
				risky = append(risky, s.Name)
			}
		}
		if !slices.Equal(risky, c.want) {
			t.Errorf("%v on %d brokers: got %q, want %q", c.config, c.brokers, risky, c.want)
		}
	}
}

func TestListenersAreKnownByName(t *testing.T) {
	got := listenersOf(record.Options{"listeners": "internal://:19092, HOST://[::]:9092,CONTROLLER://:9093", "controller.listener.names": "CONTROLLER"})
	if want := map[string]int{"INTERNAL": 19092, "HOST": 9092}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
