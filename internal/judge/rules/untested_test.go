package rules_test

import "testing"

var _ = register(
	example{
		rule: "outage-in-history", fired: "invalid", missed: "unknown",
		says: "reads still failed 10",
		build: func(fires bool) *run {
			r := datastore()
			r.skipRecoveryTest()
			r.fail(since(faultEnd))
			r.healAt(finalStart + opLatency - pick(fires, 10*sec, 10*sec-ms))
			return r
		},
	},
	example{
		rule: "unread-without-retry", fired: "unknown", missed: "valid",
		says: "this run did not retry its final reads",
		build: func(fires bool) *run {
			r := datastore()
			r.skipRecoveryTest()
			r.fail(final, on(r.Info.Nodes[:pick(fires, 3, 2)]...))
			return r
		},
	},
)

func TestOtherOperationsDoNotHideAnOutageInAHistory(t *testing.T) {
	for name, c := range map[string]struct {
		failing []filter
		want    string
	}{
		"all writes":         {[]filter{writes, since(faultStart)}, "unknown"},
		"one kind":           {[]filter{swaps, since(faultStart)}, "unknown"},
		"one kind, not long": {[]filter{swaps, since(loadEnd - 3*sec)}, "valid"},
	} {
		r := withSwaps()
		r.skipRecoveryTest()
		r.fail(c.failing...)
		expectVerdict(t, name, r, c.want)
	}
}
