package mongodb

import (
	"errors"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"

	"go.mongodb.org/mongo-driver/v2/mongo/readconcern"

	"github.com/capsize-dev/capsize/harness"
)

const (
	notPrimary        = `{"ok": 0, "code": 10107, "errmsg": "not primary"}`
	writeConcernError = `"writeConcernError": {"code": 189, "errmsg": "stepped down"}`
)

func TestAWriteFailsDefinitelyOnlyIfNoServerCanHaveAppliedIt(t *testing.T) {
	for name, c := range map[string]struct {
		response                  string
		isDown, isRouted, retries bool
		isDefinite                bool
	}{
		"no server is reachable":     {isDown: true, isDefinite: true},
		"a secondary refuses":        {response: notPrimary, isDefinite: true},
		"a secondary refuses twice":  {response: `{"ok": 0, "code": 10107, "errorLabels": ["RetryableWriteError"]}`, retries: true},
		"a mongos reports a refusal": {response: notPrimary, isRouted: true},
		"replication fails":          {response: `{"ok": 1, "n": 1, ` + writeConcernError + `}`},
		"the primary steps down":     {response: `{"ok": 0, "code": 10107, ` + writeConcernError + `}`},
		"the response is lost":       {response: crash},
		"the retry cannot connect":   {response: crash, retries: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			server := &fakeServer{responses: map[string]string{"update": c.response}}
			server.isDown.Store(c.isDown)
			client, ctx := server.client(t, style{retries: c.retries})
			client.isRouted = c.isRouted

			_, err := client.Write(ctx, "k", 1)
			if err == nil || errors.Is(err, harness.ErrNotApplied) != c.isDefinite {
				t.Fatalf("%s: got %v; want an error for which definite is %t", name, err, c.isDefinite)
			}
			if text := err.Error(); strings.Contains(text, "topology") || connectionDetails.MatchString(text) {
				t.Errorf("%s: the error has the driver's internals: %v", name, err)
			}
		})
	}
}

func TestAMismatchCountsOnlyIfAReadConfirmsIt(t *testing.T) {
	for name, c := range map[string]struct {
		read       string
		isMismatch bool
	}{
		"another value":       {found(`{"value": 2}`), true},
		"no value":            {found(), true},
		"the expected value":  {found(`{"value": 1}`), false},
		"the read is refused": {notPrimary, false},
		"the read is lost":    {crash, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			server := &fakeServer{responses: map[string]string{"update": `{"ok": 1, "n": 0}`, "find": c.read}}
			client, ctx := server.client(t, style{read: readconcern.Linearizable()})
			_, err := client.CompareAndSet(ctx, "k", 1, 3)
			if errors.Is(err, harness.ErrConditionFailed) != c.isMismatch || !c.isMismatch && !errors.Is(err, harness.ErrNotApplied) {
				t.Errorf("%s: got %v", name, err)
			}
		})
	}
}

func TestATransactionIsIndeterminateOnlyAfterItsCommitWasSent(t *testing.T) {
	for name, c := range map[string]struct {
		command, response string
		want              error // nil means indeterminate
	}{
		"a conflict":           {"update", `{"ok": 0, "code": 112}`, harness.ErrAborted},
		"a step is lost":       {"update", crash, harness.ErrNotApplied},
		"the commit is lost":   {"commitTransaction", crash, nil},
		"the commit is denied": {"commitTransaction", notPrimary, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			client, ctx := (&fakeServer{responses: map[string]string{c.command: c.response}}).client(t, style{})
			_, err := client.Transact(ctx, []any{[]any{"append", int64(1), int64(2)}})
			if err == nil || errors.Is(err, harness.ErrNotApplied) != (c.want != nil) || c.want != nil && !errors.Is(err, c.want) {
				t.Errorf("%s: got %v, want %v", name, err, c.want)
			}
		})
	}
}

func TestBalancesAreOrderedAndLackAMissingAccount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		response := found(`{"_id": "account-7", "value": 3}`, `{"_id": "account-0", "value": 17}`)
		client, ctx := (&fakeServer{responses: map[string]string{"find": response}}).client(t, style{})
		if got, err := client.Balances(ctx); !reflect.DeepEqual(got, [][2]int64{{0, 17}, {7, 3}}) || err != nil {
			t.Errorf("got %v, %v", got, err)
		}
	})
}

func TestATransferNeedsEnoughMoney(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, ctx := (&fakeServer{responses: map[string]string{"find": found(`{"value": 4}`)}}).client(t, style{})
		if err := client.Transfer(ctx, 0, 1, 5); !errors.Is(err, harness.ErrConditionFailed) {
			t.Errorf("transferring 5 of 4: got %v", err)
		}
		if err := client.Transfer(ctx, 0, 1, 4); err != nil {
			t.Errorf("transferring 4 of 4: got %v", err)
		}
	})
}
