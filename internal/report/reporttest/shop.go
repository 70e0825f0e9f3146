package reporttest

import (
	"fmt"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	shop "github.com/capsize-dev/capsize/internal/judge/impact/impacttest"
	"github.com/capsize-dev/capsize/internal/report/figure"
)

// Shop has four services. All requests need db, and all hang while tax does not respond.
func Shop(require string, requests ...string) shop.Shop {
	isPending := func(p *history.Pair) { p.Pending = p.Outcome != history.OK }
	return shop.Shop{
		Require: require, Requests: requests,
		Faults: []history.Strike{
			shop.Pause("db", 5, 12), shop.Pause("tax", 15, 22), shop.Pause("api1", 25, 28), shop.Kill("api2", 31, 34),
			shop.Pause("worker", 37, 44), shop.Kill("db", 47, 50), shop.Kill("tax", 57, 60), shop.Partition("db", "api1,api2", 63, 70),
		},
		Rules: []shop.Rule{
			shop.When("", 5, 12, shop.WaitsUntil(12)), shop.When("", 15, 22, shop.WaitsUntil(22)),
			shop.When("api1", 25, 28, shop.WaitsUntil(28)), shop.When("api2", 31, 34, shop.Fails),
			shop.When("order", 37, 44, shop.WaitsUntil(44)), shop.When("order", 37, 44, isPending),
			shop.When("", 47, 53, shop.Fails), shop.When("order", 57, 60, shop.Fails), shop.When("", 63, 72, shop.WaitsUntil(72)),
		},
	}
}

// ShopInput adds a log with a line for each request, and the election of the only database node.
func ShopInput(t *testing.T, rec harness.Recorded, anomalies ...harness.Anomaly) figure.Input {
	rec.Info.Origin = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	rec.Events = []harness.Event{{Kind: harness.NodeLeads, Node: "db", At: 16 * time.Second}}
	logs := map[string][]byte{}
	for _, p := range rec.History.Pairs {
		logs[p.Node] = fmt.Appendf(logs[p.Node], "%s %s %d %s\n", rec.Info.Origin.Add(p.Call).Format(time.RFC3339Nano), p.F, 1000+p.Index, p.Error)
	}
	return figure.Input{Info: rec.Info, History: rec.History, Events: rec.Events, Results: shop.Judge(t, rec, anomalies...), Logs: logs}
}

// ManyRequests is a [Shop] with more kinds of requests than fit on a screen.
func ManyRequests() shop.Shop {
	return Shop("", "browse", "order", "search", "log in", "add to cart", "checkout", "recommendations-for-returning-customers",
		"download-invoice-as-pdf", "profile", "health")
}
