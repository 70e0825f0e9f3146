package inspect

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/clients/discover"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Outside containers, a run allows a minute for the start. An application that has needed much of that gets as long as in containers.
const (
	slowStart        = 30 * time.Second
	slowStartTimeout = 5 * time.Minute
)

// conclude turns a choice into the keys of a plan, and into a summary.
func (in *inspection) conclude(ctx context.Context, c choice) (plans.Inspection, error) {
	var found plans.Plan
	var doubts []string
	c.host = in.chooseHost(ctx, c)
	if !(plans.Role{Plan: in.Plan}).Speaks() {
		requests, err := in.findRequests(ctx, c)
		if err != nil {
			return plans.Inspection{}, err
		}
		found = requests.keys
		doubts = requests.doubts
		if requests.areNamed {
			c = in.asApplication(c)
		}
	}
	if c.host != "" {
		found.Headers = append(slices.Clone(in.Plan.Headers), "Host: "+c.host)
	}
	if first := c.connect[0]; in.needsAnyCertificate(first, c.ports[first.Node]) {
		found.TLS = []string{discover.AnyCertificate}
	}
	isSlow := c.isApplication && time.Since(in.began) > slowStart || in.joinTime() > 0
	if isSlow && in.Plan.StartTimeout == 0 {
		found.StartTimeout = slowStartTimeout + in.joinTime()
	}
	if rate, note := in.chooseRate(ctx, c, found); rate != 0 {
		found.Rate = rate
		doubts = append(doubts, note)
	}

	facts := factsOf(c)
	if in.Plan.Promises == "" && len(in.Plan.Calls) == 0 {
		var promises []string
		for _, g := range facts.Promises {
			promises = append(promises, string(g))
		}
		found.Promises = strings.Join(promises, ",")
	}
	if in.Plan.Failover == 0 {
		found.Failover = in.failoverOf(c)
	}
	if in.Plan.ManualRecovery == "" {
		found.ManualRecovery = manualRecoveryOf(c)
	}

	choices := in.choicesOf(c)
	choices.addTo(&found)
	return plans.Inspection{Found: found, Summary: in.summarize(c, facts, choices, found, doubts)}, nil
}

// factsOf returns what the servers with clients are. The result is the zero value if they are not a known datastore.
func factsOf(c choice) (facts product.Facts) {
	first := prefer(c.connect, func(s *server) bool { return !s.isWitness() })[0]
	if first.facts == nil || first.datastore.Name != c.protocol {
		return facts
	}
	facts = *first.facts
	for _, s := range c.members {
		if s.isMonitor() {
			facts.Name = s.facts.Name
			facts.Promises = s.facts.Promises
		}
	}
	return facts
}

// quickFailover is the least time that a known datastore gets. Without one, capsize would measure a failover that may never happen.
const quickFailover = 2 * time.Second

// failoverOf returns the longest failover time of the datastores among the members. It returns 0 for a user's server that is not known
// to be slow.
func (in *inspection) failoverOf(c choice) (longest time.Duration) {
	for _, s := range c.members {
		if s.facts != nil && !s.isWitness() && (!c.isApplication || in.canFailOver(s, c.members)) {
			longest = max(longest, cmp.Or(s.facts.Failover, s.datastore.Family.About.Failover))
		}
	}
	if (len(c.connect) == 0 || c.connect[0].facts == nil) && longest <= quickFailover {
		return 0
	}
	return max(longest, quickFailover)
}

// choicesOf adds the data directories that the members have reported, unless they are mounted already. It also adds those in an
// anonymous volume that deserve a note, because a run knows only the plan.
func (in *inspection) choicesOf(c choice) Choices {
	choices := in.Choices
	choices.Connect = namesOf(c.connect)
	choices.Ports = c.ports
	choices.Members = namesOf(c.members)
	choices.Jobs = namesOf(in.where(func(s *server) bool {
		return s.hasFinished() && !slices.Contains(c.members, s) && !in.Choices.isTheTest(s.Node)
	}))
	choices.Data = maps.Clone(choices.Data)
	choices.Listeners = in.listenersOf(c)

	placed := in.project.Clone()
	choices.ApplyTo(placed)
	for _, s := range c.members {
		for _, dir := range dataDirsOf(s) {
			isHidden := slices.ContainsFunc(s.exposedData(), func(d exposedData) bool { return d.dir == dir && d.isAnonymous })
			if (isHidden || needsDataDir(placed.Container(s.Node), dir)) && !slices.Contains(choices.Data[s.Node], dir) {
				choices.Data[s.Node] = append(slices.Clip(choices.Data[s.Node]), dir)
			}
		}
	}
	return choices
}

// needsDataDir reports whether a directory is off a member's disk, and can be put there without hiding a mount.
func needsDataDir(c *project.Container, dir string) bool {
	for tmpfs := range c.Tmpfs {
		if project.IsWithin(dir, tmpfs) {
			return false
		}
	}
	_, isMounted := c.MountOf(dir)
	return !isMounted && dir != "/"
}

func (in *inspection) summarize(c choice, facts product.Facts, choices Choices, found plans.Plan, doubts []string) []string {
	name := strings.TrimSpace(facts.Name + " " + facts.Version)
	clients := cmp.Or(c.protocol, "your client") + " to " + describeEndpoints(c)
	if len(found.TLS) > 0 {
		clients += " with TLS"
	}
	if c.host != "" {
		clients += " (Host: " + c.host + ")"
	}
	if len(found.Calls) > 0 {
		clients += ", with " + prose.And(found.Calls)
	}
	if first := c.connect[0]; first.datastore != nil && first.datastore.Name == c.protocol {
		clients += describeLogin(Override(LoginOf(in.project, first.datastore.Family, choices.Connect), in.Login))
	}

	roles := choices.Roles()
	if c.isApplication {
		roles = choices.ServiceRoles()
		name = cmp.Or(name, describeApplication(choices.Layout(in.Datastores).Dependencies(roles)))
	}

	lines := []string{
		"product: " + cmp.Or(name, "your own, or one that capsize does not know"),
		"members: " + describeRoles(roles),
		"clients: " + clients,
	}
	if c.entry != "" {
		lines = append(lines, "entry: "+c.entry)
	}
	return append(lines, in.summarizeProject(c, choices, append(in.applicationNotes(c), doubts...))...)
}

// summarizeProject returns the lines that do not depend on the clients, with some further notes.
func (in *inspection) summarizeProject(c choice, choices Choices, notes []string) []string {
	lines := []string{"data: " + in.describeData(choices)}
	if others := in.where(func(s *server) bool { return !slices.Contains(c.members, s) }); len(others) > 0 {
		lines = append(lines, "left alone: "+in.describeOthers(others))
	}
	if omitted := plans.SplitNames(in.Plan.Omit); len(omitted) > 0 {
		lines = append(lines, "omitted: "+strings.Join(omitted, ", "))
	}
	for _, substitution := range in.Loaded.Substitutions {
		lines = append(lines, "replaced: "+substitution)
	}
	if ignored := in.Loaded.IgnoredKeys(); len(ignored) > 0 {
		lines = append(lines, "ignored: "+strings.Join(ignored, ", "))
	}
	for _, note := range slices.Concat(in.Loaded.Notes, in.engineNotes(), in.dataNotes(c, choices), in.jobNotes(), notes) {
		lines = append(lines, "note: "+note)
	}
	return lines
}

// engineNotes name the keys that this container engine cannot honour.
func (in *inspection) engineNotes() (notes []string) {
	for _, c := range in.project.Containers {
		for _, key := range c.Unavailable {
			if note := c.Service + " runs without its " + key; !slices.Contains(notes, note) { // replicas have the same keys
				notes = append(notes, note)
			}
		}
	}
	return notes
}

func describeApplication(dependencies []string) string {
	if len(dependencies) == 0 {
		return "an application"
	}
	return "an application that depends on " + prose.And(dependencies)
}

func describeEndpoints(c choice) string {
	port := c.ports[c.connect[0].Node]
	if !slices.ContainsFunc(c.connect, func(s *server) bool { return c.ports[s.Node] != port }) {
		return prose.And(namesOf(c.connect)) + " on port " + strconv.Itoa(port)
	}
	var endpoints []string
	for _, s := range c.connect {
		endpoints = append(endpoints, fmt.Sprint(s.Node, ":", c.ports[s.Node]))
	}
	return prose.And(endpoints)
}

func describeLogin(login product.Login) (text string) {
	if login.User != "" {
		text += ", as " + login.User
	}
	if login.Password != "" {
		text += ", with a password"
	}
	if login.Database != "" {
		text += ", in " + login.Database
	}
	return text
}

func describeRoles(roles harness.Roles) string {
	var texts []string
	for _, role := range roles {
		if len(role.Nodes) == 1 {
			texts = append(texts, role.Name)
		} else {
			texts = append(texts, fmt.Sprintf("%s (%s)", role.Name, strings.Join(role.Nodes, ", ")))
		}
	}
	return strings.Join(texts, ", ")
}

// describeData says which paths disk faults reach. It names the nodes unless all members have the same.
func (in *inspection) describeData(choices Choices) string {
	placed := in.project.Clone()
	choices.ApplyTo(placed)
	var kinds []string
	nodesOf := map[string][]string{}
	for _, node := range choices.Members {
		paths := prose.And(slices.Concat(placed.OnDisk(placed.Container(node)), placed.Shared(placed.Container(node))))
		if paths != "" && nodesOf[paths] == nil {
			kinds = append(kinds, paths)
		}
		nodesOf[paths] = append(nodesOf[paths], node)
	}

	switch {
	case len(kinds) == 0:
		return `none found, so disk faults reach nothing; name a directory in "data"`
	case len(nodesOf) == 1:
		return kinds[0]
	}
	for i, paths := range kinds {
		kinds[i] = paths + " on " + strings.Join(nodesOf[paths], ", ")
	}
	return strings.Join(kinds, "; ")
}

// dataNotes point out the members whose data is shared with others, or is not kept.
func (in *inspection) dataNotes(c choice, choices Choices) (notes []string) {
	placed := in.project.Clone()
	choices.ApplyTo(placed)
	var sharing, shared []string
	exposed := map[string][]exposedData{}
	for _, s := range c.members {
		container := placed.Container(s.Node)
		if dirs := placed.Shared(container); len(dirs) > 0 && len(placed.OnDisk(container)) == 0 {
			sharing = append(sharing, s.Node)
			shared = append(shared, dirs...)
		}
		exposed[s.Node] = s.exposedData()
	}

	if len(sharing) > 0 {
		notes = append(notes, fmt.Sprintf("%s is shared by %s, so the only disk fault that reaches it is unplug:all",
			prose.And(slices.Compact(slices.Sorted(slices.Values(shared)))), prose.And(sharing)))
	}
	return append(notes, describeExposed(namesOf(c.members), func(node string) []exposedData { return exposed[node] })...)
}

func (in *inspection) describeOthers(others []*server) string {
	var texts []string
	for _, s := range others {
		switch {
		case in.Choices.isTheTest(s.Node):
			texts = append(texts, s.Node+" (the test)")
		case s.hasFinished():
			texts = append(texts, s.Node+" (a job)")
		case s.seen.HasExited:
			texts = append(texts, fmt.Sprintf("%s (failed with exit code %d)", s.Node, s.seen.ExitCode))
		case in.isIgnored(s):
			texts = append(texts, s.Node+" (a tool)")
		default:
			texts = append(texts, s.Node)
		}
	}
	return strings.Join(texts, ", ")
}
