package impact_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/impact"
	shop "github.com/capsize-dev/capsize/internal/judge/impact/impacttest"
)

type (
	faults = []history.Strike
	rules  = []shop.Rule
)

// firstColumn returns a text such as "db pause hung, db kill failed recovered 3s".
func firstColumn(res harness.Results) string {
	var rows []string
	for _, row := range res.Spread.Rows {
		c := row.Cells[0]
		text := fmt.Sprint(strings.Join(row.Services, "+"), " ", strings.Join(row.Kinds, "+"), " ", c.Outcome)
		if after := c.Recovery.After.Round(time.Second); after > 0 {
			text += fmt.Sprint(" ", c.Recovery.State, " ", after)
		}
		rows = append(rows, text)
	}
	return strings.Join(rows, ", ")
}

// failsEvery lets every nth operation fail.
func failsEvery(n int) shop.Rule {
	return func(p *history.Pair) {
		if p.Index/2%n == n-1 {
			shop.Fails(p)
		}
	}
}

func TestCellsAndTheirRequirement(t *testing.T) {
	pause := faults{shop.Pause("tax", 5, 17)}
	during := func(rule shop.Rule) rules { return rules{shop.When("browse", 5, 17, rule)} }
	isPending := func(p *history.Pair) { p.Pending = p.Outcome != history.OK }
	idle := shop.Pause("tax", 5, 17)
	idle.TookEffect = false

	for name, c := range map[string]struct {
		faults  faults
		rules   rules
		column  string
		verdict harness.Validity // of "browse survives tax"
		reason  string
	}{
		"only another request fails": {pause, rules{shop.When("order", 5, 17, shop.Fails)}, "tax pause served", harness.Valid, ""},
		"timeouts":                   {pause, during(shop.WaitsUntil(17)), "tax pause hung", harness.Invalid, "110 of 110 browse requests hung while tax was paused"},
		"errors":                     {pause, rules{shop.When("", 5, 20, shop.Fails)}, "tax pause failed recovered 3s", harness.Invalid, "requests failed"},
		"no recovery":                {pause, rules{shop.When("browse", 5, 99, shop.Fails)}, "tax pause failed interrupted 10s", harness.Invalid, ""},
		"pending work":               {pause, append(during(shop.WaitsUntil(17)), isPending), "tax pause pending", harness.Invalid, "left pending"},
		"successes that outlive the fault": {
			faults{shop.Pause("tax", 5, 8)}, rules{shop.When("", 5, 8, shop.WaitsUntil(8))}, "tax pause hung", harness.Invalid, "",
		},
		"a fallback that takes longer than one of the faults": {
			faults{pause[0], shop.Kill("tax", 25, 28)}, append(during(shop.Takes(4)), shop.When("", 25, 28, shop.Takes(4))),
			"tax pause slow, tax kill too-few", harness.Valid, "",
		},
		"a request that is always slow": {pause, rules{shop.Takes(2)}, "tax pause served", harness.Valid, ""},
		"stray errors":                  {pause, rules{failsEvery(37)}, "tax pause served", harness.Valid, ""},
		"the worst of repeated faults": {
			faults{shop.Kill("tax", 5, 8), shop.Kill("tax", 15, 18), shop.Kill("tax", 25, 28)}, rules{shop.When("", 15, 20, shop.Fails)},
			"tax kill failed recovered 2s", harness.Invalid, "while tax was down",
		},
		"a partition that names the users first": {
			faults{shop.Partition("api1,api2", "tax", 5, 17)}, during(shop.Fails), "tax partition failed", harness.Invalid, "unreachable",
		},
		"a rate limit":           {pause, during(shop.IsLimited), "tax pause rate-limited", harness.Unknown, "rate limited"},
		"broken without faults":  {pause, rules{failsEvery(3)}, "tax pause failed", harness.Unknown, "even without faults"},
		"a very short fault":     {faults{shop.Pause("tax", 5, 5.1)}, nil, "tax pause too-few", harness.Unknown, "too few browse requests"},
		"a fault without effect": {faults{idle, shop.Kill("db", 20, 23)}, nil, "db kill served", harness.Unknown, "no fault took effect on tax"},
		"one replica": {
			faults{shop.Kill("api1", 5, 17)}, rules{shop.When("api1", 5, 19, shop.Fails)}, "api kill served", harness.Unknown, "pause:tax",
		},
		"all replicas": {faults{shop.Kill("api1,api2", 5, 17)}, during(shop.Fails), "api kill failed", harness.Unknown, ""},
		"an overlapping fault": {
			faults{pause[0], shop.Kill("db", 10, 20)}, rules{shop.When("", 10, 20, shop.Fails)},
			"db kill masked, tax pause served, db+tax kill+pause failed", harness.Valid, "",
		},
		"the aftermath of another fault": {
			faults{shop.Kill("db", 5, 8), shop.Pause("tax", 10, 15)}, rules{shop.When("", 5, 14, shop.Fails)},
			"db kill failed interrupted 2s, tax pause masked", harness.Unknown, "another service's fault",
		},
	} {
		t.Run(name, func(t *testing.T) {
			res := shop.Judge(t, shop.Shop{Faults: c.faults, Rules: c.rules, Require: "browse survives tax"}.Record(t))
			if got := firstColumn(res); got != c.column {
				t.Errorf("the column is %q, want %q", got, c.column)
			}
			if res.Verdict != c.verdict || res.Met()["browse survives tax"] != c.verdict || !strings.Contains(res.Reason, c.reason) {
				t.Errorf("%s (%v): %s; want %s: %s", res.Verdict, res.Met(), res.Reason, c.verdict, c.reason)
			}
		})
	}
}

func TestAMissIsAFindingUnlessTheHostStalledMeanwhile(t *testing.T) {
	rec := shop.Shop{
		Faults: faults{shop.Kill("db", 2, 3), shop.Pause("tax", 5, 17)}, Rules: rules{shop.When("", 5, 17, shop.WaitsUntil(17))},
		Require: "browse survives tax, order survives tax",
	}.Record(t)
	rec.Events = []harness.Event{{Kind: harness.Stalled, At: shop.Seconds(22), For: 2 * time.Second}}
	res := shop.Judge(t, rec)
	if len(res.Findings) != 2 || res.Findings[0].Name == res.Findings[1].Name {
		t.Fatalf("want two findings with different names: %+v", res.Findings)
	}
	if f := res.Findings[0]; !f.Required || len(f.Ops) != 2 || !slices.Equal(f.Faults, []int{2}) || len(res.WrongOps()) > 0 {
		t.Errorf("the finding lacks its example or its fault, or calls a response wrong: %+v", f)
	}

	rec.Events[0].At = shop.Seconds(18)
	if res := shop.Judge(t, rec); res.Verdict != harness.Unknown || !strings.Contains(res.Reason, "overloaded") {
		t.Errorf("with a stall during the fault: %s: %s", res.Verdict, res.Reason)
	}
}

func TestUntestedServices(t *testing.T) {
	for name, c := range map[string]struct {
		rules      rules
		require    string
		isExplicit bool
		untested   string
		verdict    harness.Validity
	}{
		"nothing is noticed":   {untested: "db tax", verdict: harness.Unknown},
		"the usual errors":     {rules: rules{failsEvery(13)}, untested: "db tax", verdict: harness.Unknown},
		"a limit that sets in": {rules: rules{shop.When("order", 4, 99, shop.IsLimited)}, untested: "db tax", verdict: harness.Unknown},
		"one is noticed":       {rules: rules{shop.When("order", 5, 17, shop.Fails)}, untested: "tax", verdict: harness.Valid},
		"a slow fallback":      {rules: rules{shop.When("order", 5, 17, shop.Takes(0.1))}, untested: "tax", verdict: harness.Valid},
		"a quick failover":     {rules: rules{shop.When("order", 5, 7, shop.WaitsUntil(7))}, untested: "tax", verdict: harness.Valid},
		"a required fallback":  {require: "browse survives tax", untested: "db", verdict: harness.Valid},
		"the user's faults":    {isExplicit: true, untested: "db tax", verdict: harness.Valid},
	} {
		all := faults{shop.Pause("db", 5, 17), shop.Pause("tax", 20, 32)}
		for i := range all {
			all[i].Paced = !c.isExplicit
		}
		res := shop.Judge(t, shop.Shop{Faults: all, Rules: c.rules, Require: c.require}.Record(t))
		isTold := strings.Contains(fmt.Sprint(res.Reason, res.Notes), "untested")
		if strings.Join(res.Spread.Untested, " ") != c.untested || res.Verdict != c.verdict || !isTold {
			t.Errorf("%s: %v are untested, and the verdict is %s: %s %v", name, res.Spread.Untested, res.Verdict, res.Reason, res.Notes)
		}
	}
}

// backgroundSet applies each write after 0.7 s, unless the worker is stopped then.
func backgroundSet(stops, resumes time.Duration) shop.Rule {
	var sent []time.Duration
	var applied []int64
	return func(p *history.Pair) {
		p.Key = "k"
		if p.F == "add" {
			p.Input = int64(len(sent))
			sent = append(sent, p.Call)
			return
		}
		for (p.Call < stops || p.Call >= resumes) && len(applied) < len(sent) && sent[len(applied)]+shop.Seconds(0.7) < p.Call {
			applied = append(applied, int64(len(applied)))
		}
		p.Output = applied
	}
}

func TestAWriteNoticesAStoppedWorker(t *testing.T) {
	for resumes, want := range map[float64]string{
		10: "worker pause served, tax kill served",
		22: "worker pause deferred recovered 2s, tax kill served",
		30: "worker pause deferred stuck 8s, tax kill served", // it works again only without the load
	} {
		rec := shop.Shop{
			Requests: []string{"add", "read"}, Faults: faults{shop.Kill("tax", 5, 6), shop.Pause("worker", 10, 20)},
			Rules: rules{backgroundSet(10*time.Second, shop.Seconds(resumes-0.1))}, Require: "set.add survives worker",
		}.Record(t)
		rec.Info.Application.Requests = nil
		rec.Info.LongestRead = 1000 // the only set fits on a page
		rec.Info.UnderLoad = record.RecoveryUnderLoad{ShowsWork: true, Relieved: 28 * time.Second}
		if res := shop.Judge(t, rec); firstColumn(res) != want || res.Verdict != harness.Valid {
			t.Errorf("the column is %q, want %q; %s: %s", firstColumn(res), want, res.Verdict, res.Reason)
		}
	}
}

func TestAvailabilityOfAnApplication(t *testing.T) {
	for name, c := range map[string]struct {
		rule             shop.Rule
		overall, inFault float64
	}{
		"a rate limit":    {shop.When("order", 5, 15, shop.IsLimited), 1, 1},
		"background work": {shop.Takes(2), 1, 1},
		"idle workers":    {shop.When("", 5, 15, shop.Fails), 0.5, 0},
	} {
		res := shop.Judge(t, shop.Shop{Faults: faults{shop.Pause("db", 5, 15)}, Rules: rules{c.rule}}.Record(t))
		isNear := func(got *float64, want float64) bool { return got == nil || *got > want-0.02 && *got < want+0.02 }
		served := res.Faults[0].Served
		if served.Reads.Others == nil && served.Writes.Others == nil || !isNear(served.Reads.Others, c.inFault) || !isNear(served.Writes.Others, c.inFault) {
			t.Errorf("%s: the fraction that was served during the fault is not %v", name, c.inFault)
		}
		if !isNear(res.Available, c.overall) || res.UnreliableTiming != "" {
			t.Errorf("%s: available %v, want %v; %s", name, *res.Available, c.overall, res.UnreliableTiming)
		}
	}
}

func TestRequirementsAreParsedAndChecked(t *testing.T) {
	info := shop.Shop{Requests: []string{"browse", "place order"}}.Record(t).Info
	info.Kinds = []string{"add", "read"}
	for text, want := range map[string]string{
		"durable, place order  survives db,p99=1s": "durable,place order survives db,p99=1s",
		"set.add survives tax,add survives api":    "set.add survives tax,add survives api",
		"brose survives db":                        `unknown request "brose" (did you mean "browse"?)`,
		"browse survives wroker":                   `unknown service "wroker" (did you mean "worker"?)`,
		"browse survives":                          "must be REQUEST survives SERVICE",
		"browse survive db":                        "must be REQUEST survives SERVICE",
		"browse survives db and tax":               "separate several with commas",
	} {
		need, err := record.ParseNeeds(text)
		if err == nil {
			err = need.CheckNames(info)
		}
		if err == nil && need.String() != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q gives %q, %v; want %q", text, need, err, want)
		}
	}

	need, _ := record.ParseNeeds("read survives db")
	if err := need.CheckNames(harness.RunInfo{Kinds: info.Kinds}); err == nil {
		t.Error("a datastore accepts the requirement")
	}
}

func TestMergingKeepsTheRows(t *testing.T) {
	rows := []impact.Row{{Cells: []impact.Cell{{Outcome: impact.Served}}}, {Cells: []impact.Cell{{Outcome: impact.Hung}}}}
	merged := impact.Merge(rows, impact.Row.HasSameServices)
	if len(merged) != 1 || merged[0].Cells[0].Outcome != impact.Hung || rows[0].Cells[0].Outcome != impact.Served {
		t.Errorf("merged %+v from %+v", merged, rows)
	}
}
