package compare

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// setup is one row of a comparison: a target, and the conditions under which it runs.
type setup struct {
	name    string
	plan    plans.Plan // of its first run
	series  runner.Series
	about   harness.About
	regions harness.Regions
	row     *comparefile.Row

	rung               int  // see report.Compared
	isWeaker           bool // see report.Compared
	isExtra            bool // see [comparefile.Row]
	isFromFile         bool
	hasChosenFaults    bool // the user has said which faults to inject
	isSizedForFailover bool // capsize has chosen the length of the faults
}

func (s *setup) isSimulated() bool { return s.plan.Runtime == harness.VirtualRuntime }

// The conditions of a comparison that neither a flag nor a plan sets.
const (
	usualNodes     = 3
	DefaultRate    = 200
	usualOpTimeout = time.Second
	DefaultSeed    = uint64(1)
)

// DefaultWorkload is a workload whose registers are written once, so that no later write hides one that was lost.
const DefaultWorkload = "register-once"

// chooseSetups returns the setups of the targets, with complete plans. A flag overrides the key of a plan. Targets without a
// plan run under the conditions of the first plan.
func (m *comparison) chooseSetups(ctx context.Context) ([]*setup, error) {
	setups := m.listSetups()
	if err := m.shareConditions(setups); err != nil {
		return nil, err
	}
	flags := m.Conditions
	flags.Require = m.requirementsOf(setups)
	if !m.hasReads(cmp.Or(flags.Workload, m.Use.workload, m.shared.Workload, m.usualWorkload())) {
		setups = slices.DeleteFunc(setups, func(s *setup) bool { return s.isWeaker })
	}

	for _, s := range setups {
		if !s.isFromFile {
			s.plan = s.plan.Under(m.shared)
		}
		flags.Workload = cmp.Or(m.Conditions.Workload, m.Use.workloadFor(m.runner.Parts, s.plan.Target))
		s.plan = flags.Under(s.plan)
		var err error
		if s.plan, err = m.runner.PrepareForClients(ctx, s.plan); err != nil {
			return nil, err
		}
		if err := m.completeSetup(ctx, s); err != nil {
			return nil, err
		}
	}
	if err := nameSetups(setups); err != nil {
		return nil, err
	}
	if flags.Require == "" && m.Stored == nil {
		requireSharedPromises(setups)
	}

	for _, s := range setups {
		s.plan.File = "" // running that file would not repeat these runs
		if err := m.scheduleFaults(s); err != nil {
			return nil, err
		}
	}
	if err := m.runner.Parts.OneWay(slice.Map(setups, func(s *setup) *plans.Plan { return &s.plan })); err != nil {
		return nil, err
	}
	return setups, m.checkSetups(setups)
}

// listSetups returns a setup for each target, and for the safer and the weaker settings that follow it.
func (m *comparison) listSetups() (setups []*setup) {
	targets := m.Targets
	isOfUse := len(targets) == 0 && !m.Own.IsProgram()
	if isOfUse {
		targets = slice.Map(m.Use.targets, func(name string) plans.Plan { return plans.Plan{Target: name} })
	}

	for _, p := range targets {
		setups = append(setups, &setup{plan: p, isFromFile: p.File != ""})

		isOtherSetting := func(other plans.Plan) bool {
			return other.File == "" && other.Target != p.Target && productOf(other.Target) == productOf(p.Target)
		}
		if p.File == "" && (isOfUse || !slices.ContainsFunc(targets, isOtherSetting)) {
			about := m.aboutNamed(p.Target)
			for i, safer := range m.inCatalogue(about.Ladder) {
				setups = append(setups, &setup{plan: plans.Plan{Target: safer}, rung: i + 1, isExtra: !isOfUse})
			}
			for _, weaker := range m.inCatalogue(about.Weaker) {
				setups = append(setups, &setup{plan: plans.Plan{Target: weaker}, isWeaker: true, isExtra: true})
			}
		}
	}
	if m.Own.IsProgram() {
		setups = append(setups, &setup{plan: m.Own})
	}
	return setups
}

// aboutNamed describes a target of the catalogue. It returns the zero value for a name with a version or options, which gets no other
// settings, because the user has chosen one.
func (m *comparison) aboutNamed(name string) harness.About {
	if len(m.inCatalogue([]string{name})) == 0 {
		return harness.About{}
	}
	target, _ := m.runner.Parts.Target(name)
	return harness.AboutOf(target)
}

func (m *comparison) inCatalogue(names []string) []string {
	known := slice.Map(m.runner.Parts.Targets, harness.Target.Name)
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !slices.Contains(known, name) })
}

// productOf returns the system and the version in a target's full name: etcd@3.5.2 for etcd/serializable@3.5.2,snapshot-count=10.
func productOf(fullName string) string {
	name, _ := record.SplitOptions(fullName)
	name, version, hasVersion := strings.Cut(name, "@")
	system, _, _ := strings.Cut(name, "/")
	if hasVersion {
		return system + "@" + version
	}
	return system
}

// shareConditions sets the conditions of the targets without a plan: those of a stored comparison, or else those of the first plan.
func (m *comparison) shareConditions(setups []*setup) error {
	if m.Stored != nil {
		stored, err := m.Stored.ReadPlan()
		m.shared = conditionsOf(stored)
		return err
	}
	if at := slices.IndexFunc(setups, func(s *setup) bool { return s.isFromFile }); at >= 0 {
		m.shared = conditionsOf(setups[at].plan)
	}
	return nil
}

// conditionsOf returns the keys of a plan that apply to any server: the size of the cluster, the load and the faults.
func conditionsOf(p plans.Plan) plans.Plan {
	keys := plans.Declarations()
	conditions := plankey.Only(keys, plankey.Condition, p)
	conditions.Given = map[string]bool{}
	for _, key := range keys {
		if key.Is(plankey.Condition) && p.Given[key.Name] {
			conditions.Given[key.Name] = true
		}
	}
	return conditions
}

// requirementsOf returns the requirements of the use, followed by those of --require or else of all plans. Those of a stored
// comparison cannot change.
func (m *comparison) requirementsOf(setups []*setup) string {
	if m.Stored != nil {
		return m.Stored.Require
	}
	ofPlans := strings.Join(slice.Map(setups, func(s *setup) string { return s.plan.Require }), ",")
	var all []string
	for need := range strings.SplitSeq(m.Use.require+","+cmp.Or(m.Conditions.Require, ofPlans), ",") {
		need = strings.TrimSpace(need)
		if need != "" && !slices.Contains(all, need) {
			all = append(all, need)
		}
	}
	if len(all) > 1 {
		all = slices.DeleteFunc(all, func(need string) bool { return need == string(harness.Nothing) })
	}
	return strings.Join(all, ",")
}

// requireSharedPromises holds Compose projects to what all of them promise, as separate runs would. It does nothing if there is another
// kind of target.
func requireSharedPromises(setups []*setup) {
	if len(setups) == 0 || slices.ContainsFunc(setups, func(s *setup) bool { return !s.plan.IsCompose() }) {
		return
	}
	var shared []string
	for _, promise := range setups[0].about.Promises {
		isLacking := func(s *setup) bool { return !slices.Contains(s.about.Promises, promise) }
		if promise != harness.Nothing && !slices.ContainsFunc(setups, isLacking) {
			shared = append(shared, string(promise))
		}
	}
	for _, s := range setups {
		s.plan.Require = strings.Join(shared, ",")
	}
}

// completeSetup looks up the target of a setup, and fills in everything that its plan leaves open except for the faults.
func (m *comparison) completeSetup(ctx context.Context, s *setup) (err error) {
	p := &s.plan
	if s.regions, err = record.ParseRegions(p.Regions); err != nil {
		return advice.Refuse("%v", err).Try("--regions 2+2+1:70ms")
	}
	*p = p.Under(m.usualLoad(s))
	// Applications use queues that exist. Creating one during a partition can take seconds, which would dominate the availability.
	workload, _ := m.runner.Parts.Workload(p.Workload) // resolving the plan reports the error
	*p = p.Under(plans.Plan{Precreate: workload.Precreate != nil && p.Rate > 0})

	target, err := m.runner.Parts.TargetOf(*p)
	if err != nil {
		return err
	}
	s.name = target.Name()
	p.Target = s.name
	p.Options = nil // they are now in the name

	if p.Nodes == 0 && s.regions.Nodes() == 0 {
		p.Nodes = comparedNodes(*p, harness.AboutOf(target))
	}
	// Targets that capsize brings along stay local, and other commands stay native, unless everything is simulated.
	runtimes := plans.Runtimes(target)
	if m.Runtime == harness.VirtualRuntime || runtimes[0] != harness.LocalRuntime && slices.Contains(runtimes, harness.ContainerRuntime) {
		p.Runtime = cmp.Or(m.Runtime, p.Runtime)
		if m.Stored != nil {
			p.Runtime = cmp.Or(p.Runtime, m.Stored.Runtime)
		}
	}
	if m.Defaults {
		m.restoreTimeouts(p)
	}

	if *p, err = m.runner.SizeFaultsOfBatch(ctx, *p); err != nil {
		return err
	}
	target, err = m.runner.Parts.TargetOf(*p)
	s.about = harness.AboutOf(target)
	return err
}

// comparedNodes returns the size of a cluster whose plan has no key "nodes". A sharded datastore needs more than the usual number,
// and roles have their own sizes. Copies of a server that knows of no peers would be unrelated stores, and would be accused.
func comparedNodes(p plans.Plan, about harness.About) int {
	isStandalone := p.IsProgram() && about.Recommended.Nodes == 1
	if isStandalone || len(about.Roles) > 0 || about.Recommended.Nodes > harness.DefaultNodes {
		return about.Recommended.Nodes
	}
	return usualNodes
}

// restoreTimeouts adds the options that give each built-in server of a plan its vendor's timeouts. The user's own options stay.
func (m *comparison) restoreTimeouts(p *plans.Plan) {
	if !p.IsProgram() {
		p.Target = m.withVendorTimeouts(p.Target)
	}
	p.Roles = slices.Clone(p.Roles)
	for i, role := range p.Roles {
		if role.Plan.Target != "" {
			p.Roles[i].Plan.Target = m.withVendorTimeouts(role.Plan.Target)
		}
	}
}

func (m *comparison) withVendorTimeouts(fullName string) string {
	name, pairs := record.SplitOptions(fullName)
	plain, _ := m.runner.Parts.Target(name) // it was found before, with its options
	if _, takesOptions := plain.(harness.Configurable); !takesOptions {
		return fullName // its row lists the timeouts that it keeps
	}

	var defaults []string
	for _, o := range harness.AboutOf(plain).Overrides {
		if o.Timeout {
			defaults = append(defaults, o.Name+"="+o.Default)
		}
	}
	options, _ := record.ParseOptions(append(defaults, pairs...))
	return options.After(name)
}

// nameSetups names a setup after its plan file if another one has the same target.
func nameSetups(setups []*setup) error {
	count := map[string]int{}
	for _, s := range setups {
		count[s.name]++
	}
	taken := map[string]bool{}
	for _, s := range setups {
		if count[s.name] > 1 {
			s.name = cmp.Or(s.plan.File, s.name)
		}
		if taken[s.name] {
			return advice.Refuse("target %s is listed twice", s.name)
		}
		taken[s.name] = true
	}
	return nil
}

// checkSetups refuses a setup that cannot run, and creates the rows of the others.
func (m *comparison) checkSetups(setups []*setup) error {
	for _, s := range setups {
		run, err := m.runner.Resolve(s.plan)
		if err == nil {
			err = m.runner.Parts.Serves(run.Test)
		}
		if err != nil {
			return err
		}
		s.plan.Runtime = run.Plan.Runtime
		s.plan.Nodes = run.Plan.Nodes
		if s.series, err = m.runner.Series(s.plan); err != nil {
			return err
		}
		s.row = m.rowOf(s)
	}
	return nil
}

func (m *comparison) rowOf(s *setup) *comparefile.Row {
	row := &comparefile.Row{
		Target: s.name, Rung: s.rung, IsWeaker: s.isWeaker, IsExtra: s.isExtra, Summary: cmp.Or(s.about.Bug, s.about.Summary), Documented: s.about.Documented,
		Overrides: m.overridesOf(s), Conditions: s.conditions(),
	}
	if s.about.Configuration != nil {
		row.Configuration = s.about.Configuration(s.plan.Nodes)
	}
	if !s.plan.IsProgram() {
		row.Builtin = s.plan.Target
		if !s.isFromFile { // a plan may have other conditions than the product's other settings
			row.Product = productOf(s.name)
		}
	}
	return row
}

// overridesOf returns the non-default settings of a setup, including those of the datastores among its roles.
func (m *comparison) overridesOf(s *setup) []harness.Override {
	all := slices.Clone(s.about.Overrides)
	for _, role := range s.plan.Roles {
		if role.Plan.Target == "" {
			continue
		}
		target, _ := m.runner.Parts.Target(role.Plan.Target) // it was found before
		for _, o := range harness.AboutOf(target).Overrides {
			o.Name = role.Name + ": " + o.Name
			all = append(all, o)
		}
	}
	return all
}
