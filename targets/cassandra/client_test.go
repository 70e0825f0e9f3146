package cassandra

import (
	"errors"
	"strings"
	"testing"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/capsize-dev/capsize/harness"
)

func TestWhichErrorsOfAWriteAreDefinite(t *testing.T) {
	unavailable := failure(gocql.ErrCodeUnavailable, short(int(gocql.Quorum)), integer(2), integer(1))
	timeout := failure(gocql.ErrCodeWriteTimeout, short(int(gocql.Quorum)), integer(1), integer(2), shortString("SIMPLE"))
	for name, c := range map[string]struct {
		level      gocql.Consistency
		response   frame
		isDefinite bool
	}{
		"too few replicas":                   {gocql.Quorum, unavailable, true},
		"too few replicas for a transaction": {gocql.Serial, unavailable, false},
		"a timeout":                          {gocql.Quorum, timeout, false},
		"an overloaded server":               {gocql.Quorum, failure(gocql.ErrCodeOverloaded), false},
		"a crash, and then a failed dial":    {gocql.Quorum, crash, false},
		"a condition that must have held":    {gocql.Serial, row(booleanType, "\x00", "[applied]"), false},
	} {
		t.Run(name, func(t *testing.T) {
			server := &fakeServer{responses: map[string]frame{"UPDATE": c.response}}
			_, err := client{via: server.coordinator(t), level: c.level}.Write(t.Context(), "k", 1)
			isDefinite := errors.Is(err, harness.ErrNotApplied) || errors.Is(err, harness.ErrConditionFailed)
			if err == nil || isDefinite != c.isDefinite {
				t.Errorf("got %v, which is definite: %t", err, isDefinite)
			}
			if sent := server.statements(); len(sent) != 1 {
				t.Errorf("sent %q, want one statement", sent)
			}
		})
	}
}

func TestAClientConnectsWhenItsServerIsBack(t *testing.T) {
	server := &fakeServer{responses: map[string]frame{"UPDATE": void}}
	c := client{via: server.coordinator(t), level: gocql.Quorum}

	server.isDown.Store(true)
	if _, err := c.Write(t.Context(), "k", 1); !errors.Is(err, harness.ErrNotApplied) || !strings.HasSuffix(err.Error(), "n1 is down") {
		t.Errorf("while the server is down: got %v", err)
	}
	server.isDown.Store(false)
	if _, err := c.Write(t.Context(), "k", 2); err != nil {
		t.Errorf("after its restart: got %v", err)
	}
}

// A plain write would bypass Paxos.
func TestEverySerialWriteHasACondition(t *testing.T) {
	server := &fakeServer{responses: map[string]frame{" IF ": row(booleanType, "\x01", "[applied]")}}
	c := client{via: server.coordinator(t), level: gocql.Serial}
	_, writeErr := c.Write(t.Context(), "k", 1)
	_, casErr := c.CompareAndSet(t.Context(), "k", 1, 2)
	_, deleteErr := c.Delete(t.Context(), "k")
	if err := errors.Join(writeErr, casErr, deleteErr); err != nil {
		t.Errorf("%v, after %q", err, server.statements())
	}
}

func TestAFailedCompareAndSetIsAMismatch(t *testing.T) {
	server := &fakeServer{responses: map[string]frame{"UPDATE": row(booleanType, "\x00", "[applied]")}}
	_, err := client{via: server.coordinator(t), level: gocql.Serial}.CompareAndSet(t.Context(), "k", 1, 2)
	if !errors.Is(err, harness.ErrConditionFailed) {
		t.Errorf("got %v", err)
	}
}
