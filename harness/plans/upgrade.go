package plans

import (
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/nemesis"
)

// withUpgrade returns a built-in target with the upgrade that a plan asks for, if any.
func (c Parts) withUpgrade(target harness.Target, p Plan) (harness.Target, error) {
	upgradable, can := target.(harness.Upgradable)
	switch {
	case p.UpgradeFrom != "":
		return nil, advice.Refuse("%s applies only to your own server with a \"go run\" command", c.key("upgrade_from")).
			Try("put the old version in the target's name, as in etcd@3.5.17")
	case p.UpgradeTo == "":
		return target, nil
	case !can:
		return nil, advice.Refuse("%s has only one version, so it cannot be upgraded", target.Name()).Tryf("remove %s", c.key("upgrade_to"))
	}
	return upgradable.WithUpgrade(p.UpgradeTo)
}

// upgradeStream separates the random choices of an upgrade that is added to a schedule from the others that the seed determines.
const upgradeStream = 4 << 32

// addUpgradeLane adds a rolling upgrade to a test whose target has a second version, unless its faults include an upgrade.
func addUpgradeLane(test *harness.Test) {
	about := harness.AboutOf(test.Target)
	if len(about.Upgrades) == 0 {
		return
	}
	if test.Scenario.Steps != nil { // its steps say when
		return
	}
	lanes, err := harness.Plan(*test)
	isUpgrade := func(s harness.Strike) bool { return nemesis.IsUpgrade(s.Fault) }
	if err != nil || slices.ContainsFunc(slices.Concat(lanes...), isUpgrade) { // whoever runs the test gets the error
		return
	}

	count := test.Nodes
	if len(about.Roles) > 0 {
		count = 0
		for _, u := range about.Upgrades {
			role, _ := about.Roles.Named(u.Role)
			count += len(role.Nodes)
		}
	}
	lane := nemesis.RollingUpgrade(count)
	if test.Schedule == nil {
		test.Nemesis = append(test.Nemesis, lane)
	} else {
		test.Schedule = append(test.Schedule, lane.Plan(rand.New(rand.NewPCG(test.Seed, upgradeStream)), test.TimeLimit))
	}
	test.Plan = strings.TrimPrefix(test.Plan+" + upgrade", "none + ")
}

// withExactUpgrade returns the plan of a server with the commits and versions that were built for it.
func (p Plan) withExactUpgrade(old, next harness.Executable) Plan {
	if p.UpgradeFrom != "" && old.Revision != "" {
		p.UpgradeFrom = old.Revision
	}

	_, version, isPublished := strings.Cut(next.Source, "@")
	switch command, _ := ParseCommand(p.UpgradeTo); {
	case p.UpgradeTo == "":
	case next.Revision != "":
		p.UpgradeTo = next.Revision
	case !isPublished:
	case len(command) > 1:
		if exact := withSource(command, next.Source); !slices.Equal(exact, command) {
			p.UpgradeTo = exact.String()
		}
	case strings.Contains(p.UpgradeTo, "@"):
		p.UpgradeTo = next.Source
	case len(p.Run) == 0: // a built-in target
		p.UpgradeTo = strings.TrimPrefix(version, "v")
	default:
		p.UpgradeTo = version
	}
	return p
}

// withConsistentUpgrades corrects smaller plans that have lost their last upgrade fault, which would otherwise get a whole rolling
// upgrade in its place. They run only the old version. Those that name it with upgrade_from cannot do that, and are left out.
func withConsistentUpgrades(all []Smaller) []Smaller {
	var kept []Smaller
	for _, s := range all {
		upgrades := slices.ContainsFunc(s.Schedule, func(l nemesis.Line) bool { return faultname.Parse(l.Fault).IsUpgrade() })
		if upgrades {
			kept = append(kept, s)
			continue
		}

		namesOld := s.UpgradeFrom != ""
		s.UpgradeTo = ""
		s.Roles = slices.Clone(s.Roles)
		for i := range s.Roles {
			namesOld = namesOld || s.Roles[i].Plan.UpgradeFrom != ""
			s.Roles[i].Plan.UpgradeTo = ""
		}
		if !namesOld {
			kept = append(kept, s)
		}
	}
	return kept
}
