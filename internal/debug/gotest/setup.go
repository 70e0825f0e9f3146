package gotest

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/debug/repro"
	"github.com/capsize-dev/capsize/internal/host/subprocess"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/targets"
)

const modulePath = "github.com/capsize-dev/capsize"

// testSetup is the Go code with which an exported test gets the parts of its plan.
type testSetup struct {
	imports []string // relative to modulePath
	init    string   // statements; "" if the test starts no processes of its own binary
	parts   string   // an expression of the type plans.Parts
}

// packageOf returns the package below targets/ that has a built-in target. Its name is that of the product.
func packageOf(target string) string {
	product := target[:strings.IndexAny(target+"/", "/-@,")]
	if product == "valkey" {
		return "redis"
	}
	return product
}

// setupOf returns the setup for a plan of the built-in parts. It imports only the targets that the plan names.
func setupOf(p plans.Plan) testSetup {
	var products []string
	for _, role := range append(plans.Roles{{Plan: p}}, p.Roles...) {
		if !role.Plan.IsProgram() && role.Plan.Target != "" {
			products = append(products, packageOf(role.Plan.Target))
		}
	}
	slices.Sort(products)
	products = slices.Compact(products)

	s := testSetup{imports: []string{"harness/plans", "nemesis", "workloads"}}
	fields := []string{"Workloads: workloads.All()", "Faults: nemesis.All()"}
	if p.IsProgram() {
		s.imports = append(s.imports, "targets/program")
		fields = append(fields, "Program: program.Target")
	}

	list := ""
	for _, product := range products {
		pkg := "targets/" + product
		if product == "raft" && p.Runtime == harness.ContainerRuntime {
			s.imports = append(s.imports, pkg) // for its service
			pkg += "/raftcontainers"
		}
		s.imports = append(s.imports, pkg)
		if own := path.Base(pkg) + ".Targets()"; list == "" {
			list = own
		} else {
			list = "append(" + list + ", " + own + "...)"
		}
	}
	if list != "" {
		fields = slices.Insert(fields, 0, "Targets: "+list)
	}

	s.parts = "plans.Parts{" + strings.Join(fields, ", ") + "}"
	s.addServices(p, products)
	return s
}

// ownSetupOf returns the setup for a test beside a main package that has its own catalogue.
func ownSetupOf(p plans.Plan) testSetup {
	s := testSetup{parts: "catalogue.Parts() // the catalogue that main passes to cli.Main"}

	// A test does not call cli.Main, which would serve the nodes. Those of the program's own targets are its business.
	isBuiltIn := func(t harness.Target) bool { return packageOf(t.Name()) == packageOf(p.Target) }
	if p.IsProgram() || slices.ContainsFunc(targets.All(), isBuiltIn) {
		s.imports = []string{"targets", "targets/local"}
		s.init = "local.Main(targets.Services())"
	}
	return s
}

// services has the statement that registers the service of a target's package, if it has one.
var services = map[string]string{
	"raft":  "services[raft.Service] = raft.Serve",
	"lww":   "services[lww.Service] = lww.Serve",
	"redis": "services[redis.Router] = redis.Route",
}

func (s *testSetup) addServices(p plans.Plan, products []string) {
	isEmbedded := slices.Equal(products, []string{"raft"}) || slices.Equal(products, []string{"lww"})
	if isEmbedded && p.Runtime == harness.VirtualRuntime {
		return
	}

	s.imports = append(s.imports, "targets/local")
	statements := []string{"services := map[string]local.Service{}"}
	if !isEmbedded || p.Runtime == harness.ContainerRuntime {
		s.imports = append(s.imports, "targets/containers")
		statements = []string{"services := containers.Services()"}
	}
	for _, product := range products {
		if services[product] != "" {
			statements = append(statements, services[product])
		}
	}
	s.init = strings.Join(append(statements, "local.Main(services)"), "\n")
}

const (
	// minTestSeeds lets a test pass although some of its runs are too weak for a verdict.
	minTestSeeds = 10
	// missProbability is how often a test may pass although the bug is there.
	missProbability = 0.01
	// The rate of a violation is measured until it has recurred sampleHits times, for at most sampleBudget.
	sampleHits   = 10
	sampleBudget = 20 * time.Second
)

// seedsOfTest returns how many seeds the test of a simulated run needs to find its violation, or 0 for another run. The run's own seed
// says nothing about that, because it gives the test binary another history.
func seedsOfTest(ctx context.Context, r *runner.Runner, s repro.KnownViolation) (int, error) {
	if s.Plan.Runtime != harness.VirtualRuntime {
		return 0, nil
	}
	rate, err := sampleSeeds(ctx, r, s)
	switch {
	case ctx.Err() != nil:
		return 0, ctx.Err()
	case err != nil:
		r.Display.Note(fmt.Sprintf("the test tries %d seeds, because the plan could not be run here: %s", plans.OtherSeeds, console.OneLine(err.Error())))
		return plans.OtherSeeds, nil
	}

	needed := math.Ceil(math.Log(missProbability) / math.Log(1-rate.Estimate()))
	if rate.Hits == 0 || needed > plans.OtherSeeds {
		r.Display.Note(fmt.Sprintf("only %d of %d other seeds show the violation, so the test may miss it even with %d seeds. "+
			"If the bug is not fixed yet, shrink the run first", rate.Hits, rate.Runs, plans.OtherSeeds))
		return plans.OtherSeeds, nil
	}
	seeds := max(int(needed), minTestSeeds)
	r.Display.Note(fmt.Sprintf("%d of %d other seeds show the violation, so the test tries %d seeds", rate.Hits, rate.Runs, seeds))
	return seeds, nil
}

// sampleSeeds measures how many of the following seeds show a run's violation.
func sampleSeeds(ctx context.Context, r *runner.Runner, s repro.KnownViolation) (rate stats.Rate, err error) {
	if s.Plan, err = r.Prepare(ctx, s.Plan); err != nil {
		return rate, err
	}
	series, err := r.Series(s.Plan)
	if err == nil {
		_, err = r.Build(ctx, series.Test)
	}
	if err != nil {
		return rate, err
	}
	out, err := subprocess.TempDir("capsize-seeds-")
	if err != nil {
		return rate, err
	}
	defer func() { _ = os.RemoveAll(out) }()

	deadline := time.Now().Add(sampleBudget)
	started := 0
	var failure error
	next := func() (pool.Job, bool) {
		started++
		hasEnough := rate.Hits >= sampleHits || started > plans.OtherSeeds || time.Now().After(deadline)
		return pool.Job{Name: "trying other seeds", Plan: series.Nth(started), SkipReports: true}, !hasEnough && failure == nil
	}
	err = r.Batch(ctx, runner.BatchOptions{Out: out, Until: deadline}, next, func(result pool.Result) {
		failure = cmp.Or(failure, result.Err)
		rate.Add(result.Exit == exitcode.Violation || slices.Contains(repro.Violations(result.Results), s.Want))
	})
	if rate.Hits > 0 {
		return rate, nil
	}
	return rate, cmp.Or(err, failure)
}
