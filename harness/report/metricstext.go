package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// faultTerms are the words for the measured faults and for their two sides.
type faultTerms struct {
	Fault       string // follows "during the"
	Hit, Others string
	Sides       [len(bothSides)]string // follows "on the"
	Outage      string
	setting     string // begins the answer of a comparison
	column      string // the title of these runs in its table
	cause       string // follows an anomaly of these runs
}

var (
	partitionTerms = faultTerms{
		Fault: "partition", Hit: "minority", Others: "majority", Outage: "majority write outage",
		setting: "Under a network partition", column: "partition", cause: " in a partition",
		Sides: [...]string{"minority side", "majority side"},
	}
	anyFaultTerms = faultTerms{
		Fault: "faults", Hit: "affected", Others: "others", Outage: "write outage of the others",
		setting: "Under these faults", column: "faults",
		Sides: [...]string{"affected nodes", "other nodes"},
	}
	noFaultTerms = faultTerms{
		Fault: "load", Hit: "affected", Others: "all", Outage: "write outage",
		setting: "Without faults", column: "no faults",
		Sides: [...]string{"affected nodes", "nodes"},
	}
)

// termsFor speaks of a majority and a minority only if every fault had both.
func termsFor(faults []harness.FaultResult) faultTerms {
	switch {
	case len(faults) == 0:
		return noFaultTerms
	case slices.ContainsFunc(faults, func(f harness.FaultResult) bool { return !isolatesMinority(f) }):
		return anyFaultTerms
	}
	return partitionTerms
}

// metricFacts lists the metrics of a run for its page.
func metricFacts(in Input) []fact {
	if in.Info.Concurrency == 0 || in.Results.Ops.Total == 0 {
		return nil
	}
	if isApplication(in.Results) {
		return baselineFacts(in.Results)
	}
	metrics := metricsOf(in)
	faults := measuredFaults(in)
	terms := termsFor(faults)

	var list []fact
	baseline := ""
	if len(faults) > 0 {
		list = append(list, fact{"measured during", measuredFaultsText(faults)})
		baseline = " before the first fault"
	}
	return given(append(list,
		fact{"availability, " + terms.Hit, servedText(metrics, hitSide)},
		fact{"availability, " + terms.Others, servedText(metrics, otherSide)},
		fact{terms.Outage, metrics[metricOutage].String()},
		fact{"total time without writes", metrics[metricStopped].String()},
		fact{"recovery time", metrics[metricRecovery].String()},
		fact{"reads stale by up to", metrics[metricStaleness].String()},
		fact{"replicas agreed after the heal", metrics[metricAgreement].String()},
		fact{"writes lost", metrics[metricLost].String()},
		fact{"read latency" + baseline, metrics[metricReadLatency].String()},
		fact{"write latency" + baseline, metrics[metricWriteLatency].String()},
		fact{"aborted because of conflicts", abortedText(metrics)},
		fact{"throughput", metrics[metricThroughput].String()},
	))
}

// servedText returns a text such as "reads not tried, writes 0%", or "" if a side had no clients.
func servedText(metrics map[string]Reading, of side) string {
	var parts []string
	wasTried := false
	for kind, metric := range servedMetrics[of] {
		parts = append(parts, kindNames[kind]+" "+cmp.Or(metrics[metric].String(), "not tried"))
		wasTried = wasTried || metrics[metric].Text != ""
	}
	if !wasTried {
		return ""
	}
	return strings.Join(parts, ", ")
}

func abortedText(metrics map[string]Reading) string {
	if metrics[metricAborted].value == 0 {
		return ""
	}
	return metrics[metricAborted].Text + " of the operations"
}

func measuredFaultsText(faults []harness.FaultResult) string {
	var names []string
	for _, f := range faults {
		names = append(names, "#"+harness.Number(f.ID)+" "+clean(f.Fault, 40))
	}
	return harness.Listed(names, 5)
}

// regionRow is the median latency of the clients in one region.
type regionRow struct {
	Name, Nodes   string
	Leader        bool
	Reads, Writes string
}

// maxRegionRows limits the rows that a results file can add to a report.
const maxRegionRows = 20

func regionRows(regions []harness.RegionResult) (rows []regionRow) {
	median := func(l harness.Latency) string {
		if l.Max == 0 {
			return "–"
		}
		return span(l.P50)
	}
	for _, region := range regions[:min(len(regions), maxRegionRows)] {
		rows = append(rows, regionRow{clean(region.Name, 20), nodeList(region.Nodes), region.Leader, median(region.Reads), median(region.Writes)})
	}
	return rows
}

// Title names the region, and says whether it had the leader.
func (r regionRow) Title() string {
	if r.Leader {
		return r.Name + " (leader)"
	}
	return r.Name
}

// regionsText returns "read / write latency from r1 (leader) 1 ms / 72 ms, r2 71 ms / 142 ms", or "" without regions.
func regionsText(rows []regionRow) string {
	if len(rows) == 0 {
		return ""
	}
	var parts []string
	for _, r := range rows {
		parts = append(parts, r.Title()+" "+r.Reads+" / "+r.Writes)
	}
	return "read / write latency from " + strings.Join(parts, ", ")
}

// overridesText lists settings that differ from the vendor's defaults.
func overridesText(overrides []harness.Override) string {
	var parts []string
	for _, o := range overrides {
		parts = append(parts, clean(o.String(), longestWord))
	}
	return clean(strings.Join(parts, ", "), longestSentence)
}
