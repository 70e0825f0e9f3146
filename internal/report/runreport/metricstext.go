package runreport

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// FaultTerms are the words for the measured faults and for their two sides.
type FaultTerms struct {
	Fault       string // follows "during the"
	Hit, Others string
	Sides       [len(BothSides)]string // follows "on the"
	Outage      string
	Setting     string // begins the answer of a comparison
	Column      string // the title of these runs in its table
	Cause       string // follows an anomaly of these runs
}

// The terms for runs with partitions, with any other faults, and without faults.
var (
	PartitionTerms = FaultTerms{
		Fault: "partition", Hit: "minority", Others: "majority", Outage: "majority write outage",
		Setting: "Under a network partition", Column: "partition", Cause: " in a partition",
		Sides: [...]string{"minority side", "majority side"},
	}
	anyFaultTerms = FaultTerms{
		Fault: "faults", Hit: "affected", Others: "others", Outage: "write outage of the others",
		Setting: "Under these faults", Column: "faults",
		Sides: [...]string{"affected nodes", "other nodes"},
	}
	noFaultTerms = FaultTerms{
		Fault: "load", Hit: "affected", Others: "all", Outage: "write outage",
		Setting: "Without faults", Column: "no faults",
		Sides: [...]string{"affected nodes", "nodes"},
	}
)

// TermsFor speaks of a majority and a minority only if every fault had both.
func TermsFor(faults []record.FaultResult) FaultTerms {
	switch {
	case len(faults) == 0:
		return noFaultTerms
	case slices.ContainsFunc(faults, func(f record.FaultResult) bool { return !isolatesMinority(f) }):
		return anyFaultTerms
	}
	return PartitionTerms
}

// metricFacts lists the metrics of a run for its page.
func metricFacts(in figure.Input) []layout.Fact {
	if in.Info.Concurrency == 0 || in.Results.Ops.Total == 0 {
		return nil
	}
	if figure.IsApplication(in.Results) {
		return baselineFacts(in.Results)
	}
	metrics := MetricsOf(in)
	faults := MeasuredFaults(in)
	terms := TermsFor(faults)

	var list []layout.Fact
	baseline := ""
	if len(faults) > 0 {
		list = append(list, layout.Fact{Label: "measured during", Text: measuredFaultsText(faults)})
		baseline = " before the first fault"
	}
	return layout.NonEmptyFacts(append(list,
		layout.Fact{Label: "availability, " + terms.Hit, Text: servedText(metrics, HitSide)},
		layout.Fact{Label: "availability, " + terms.Others, Text: servedText(metrics, OtherSide)},
		layout.Fact{Label: terms.Outage, Text: metrics[MetricOutage].String()},
		layout.Fact{Label: "total time without writes", Text: metrics[MetricStopped].String()},
		layout.Fact{Label: "recovery time", Text: metrics[MetricRecovery].String()},
		layout.Fact{Label: "reads stale by up to", Text: metrics[MetricStaleness].String()},
		layout.Fact{Label: "replicas agreed after the heal", Text: metrics[MetricAgreement].String()},
		layout.Fact{Label: "writes lost", Text: metrics[MetricLost].String()},
		layout.Fact{Label: "read latency" + baseline, Text: metrics[MetricReadLatency].String()},
		layout.Fact{Label: "write latency" + baseline, Text: metrics[MetricWriteLatency].String()},
		layout.Fact{Label: "aborted because of conflicts", Text: AbortedText(metrics)},
		layout.Fact{Label: "throughput", Text: metrics[MetricThroughput].String()},
	))
}

// servedText returns a text such as "reads not tried, writes 0%", or "" if a side had no clients.
func servedText(metrics map[string]Reading, of Side) string {
	var parts []string
	wasTried := false
	for kind, metric := range ServedMetrics[of] {
		parts = append(parts, KindNames[kind]+" "+cmp.Or(metrics[metric].String(), "not tried"))
		wasTried = wasTried || metrics[metric].Text != ""
	}
	if !wasTried {
		return ""
	}
	return strings.Join(parts, ", ")
}

// AbortedText says which fraction of the operations was aborted, or returns "".
func AbortedText(metrics map[string]Reading) string {
	if metrics[MetricAborted].value == 0 {
		return ""
	}
	return metrics[MetricAborted].Text + " of the operations"
}

func measuredFaultsText(faults []record.FaultResult) string {
	var names []string
	for _, f := range faults {
		names = append(names, "#"+prose.Number(f.ID)+" "+layout.Clean(f.Fault, 40))
	}
	return prose.Listed(names, 5)
}

// RegionRow is the median latency of the clients in one region.
type RegionRow struct {
	Name, Nodes   string
	Leader        bool
	Reads, Writes string
}

// maxRegionRows limits the rows that a results file can add to a report.
const maxRegionRows = 20

// RegionRows returns the median latencies of each region.
func RegionRows(regions []record.RegionResult) (rows []RegionRow) {
	median := func(l harness.Latency) string {
		if l.Max == 0 {
			return "–"
		}
		return layout.Span(l.P50)
	}
	for _, region := range regions[:min(len(regions), maxRegionRows)] {
		rows = append(rows, RegionRow{layout.Clean(region.Name, 20), figure.NodeList(region.Nodes), region.Leader, median(region.Reads), median(region.Writes)})
	}
	return rows
}

// Title names the region, and says whether it had the leader.
func (r RegionRow) Title() string {
	if r.Leader {
		return r.Name + " (leader)"
	}
	return r.Name
}

// RegionsText returns "read / write latency from r1 (leader) 1 ms / 72 ms, r2 71 ms / 142 ms", or "" without regions.
func RegionsText(rows []RegionRow) string {
	if len(rows) == 0 {
		return ""
	}
	var parts []string
	for _, r := range rows {
		parts = append(parts, r.Title()+" "+r.Reads+" / "+r.Writes)
	}
	return "read / write latency from " + strings.Join(parts, ", ")
}

// OverridesText lists settings that differ from the vendor's defaults.
func OverridesText(overrides []harness.Override) string {
	var parts []string
	for _, o := range overrides {
		parts = append(parts, layout.Clean(o.String(), layout.MaxNameLength))
	}
	return layout.Clean(strings.Join(parts, ", "), layout.MaxSentenceLength)
}
