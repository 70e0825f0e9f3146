package nemesis_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

type aboutOnly struct {
	harness.Target
	about harness.About
}

func (t aboutOnly) About() harness.About { return t.about }

func standardFor(about harness.About, nodes int) nemesis.Standard {
	about.Failover = 10 * time.Second
	return nemesis.NewStandard(harness.Test{Target: aboutOnly{about: about}, Nodes: nodes})
}

func TestTheStandardFaultsReachEveryMemberThatMatters(t *testing.T) {
	pair := []string{"db1", "db2"}
	roles := harness.Roles{{Name: "db", Nodes: pair, ServesClients: true, HasLeader: true}, {Name: "dcs", Nodes: []string{"dcs1", "dcs2"}}}
	application := harness.Roles{{Name: "app", Nodes: []string{"app"}, ServesClients: true}, {Name: "db", Nodes: pair}}
	const chances = " loss:L kill:L kill:L partition:L partition:L pause:L pause:L"
	const maintenance = chances + " roll:one roll:one roll:one move:majority move:all"
	for want, standard := range map[string]nemesis.Standard{
		"unplug:all pause:one kill:one":                                              standardFor(harness.About{}, 1),
		"unplug:all partition:L unplug:L kill:L pause:L partition:one" + maintenance: standardFor(harness.About{}, 3),
		"unplug:one unplug:one unplug:one partition:L kill:L pause:L partition:one" + chances + " roll:one roll:one roll:one move:L": standardFor(
			harness.About{ManualRecovery: "a page"}, 3),
		"unplug:all partition:L kill:L kill:L pause:L partition:one" + maintenance: standardFor(
			harness.About{Exclusions: []harness.Exclusion{{Fault: "unplug"}}}, 3),
		"unplug:all partition:db.L unplug:db.L kill:db.L pause:db.L partition:db.one partition:dcs.L pause:dcs.L kill:dcs.L " +
			"loss:db.L kill:db.L kill:db.L roll:db.one roll:db.one roll:dcs.one roll:dcs.one move:db.all move:dcs.all": standardFor(harness.About{Roles: roles}, 0),
		"unplug:all partition:app.L unplug:app.L kill:app.L pause:app.L " +
			"partition:db.one partition:db.one pause:db.one pause:db.one kill:db.one kill:db.one " +
			"stop:app roll:db.one roll:db.one move:app move:db.all": standardFor(harness.About{Roles: application}, 0),
	} {
		var names []string
		for _, s := range standard.Plan(nil, standard.TimeLimit()) {
			names = append(names, strings.ReplaceAll(s.Fault.Name(), nemesis.LeaderOrOne, "L"))
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestAnExcludedPowerLossCannotExcuseWhatOtherFaultsHaveLost(t *testing.T) {
	standard := standardFor(harness.About{Exclusions: []harness.Exclusion{{Fault: "unplug"}}}, 3)
	for i, s := range standard.Plan(nil, time.Hour) {
		if strings.HasPrefix(s.Fault.Name(), "unplug") != (i == 0) {
			t.Fatalf("fault %d is %s", i, s.Fault.Name())
		}
	}
}

func TestTheStandardFaultsFillATimeLimit(t *testing.T) {
	standard := standardFor(harness.About{}, 3)
	for _, span := range []time.Duration{time.Second, time.Minute, time.Hour} {
		strikes := standard.Plan(nil, span)
		if last := strikes[len(strikes)-1]; len(strikes) < len(standard.Faults()) || last.At+5*time.Second < span {
			t.Errorf("%s: the last of %d strikes may come at %s", span, len(strikes), last.At)
		}

		text := *textOf([][]harness.Strike{strikes})
		if read, err := nemesis.ReadSchedule(nemesis.All(), &text, "schedule"); err != nil || !reflect.DeepEqual(read[0], strikes) {
			t.Errorf("%s: the schedule was not read back: %v", span, err)
		}
	}
}

func TestTheServiceBehindAProxyMovesLast(t *testing.T) {
	roles := harness.Roles{
		{Name: "proxy", Nodes: []string{"proxy"}, ServesClients: true},
		{Name: "api", Nodes: []string{"api1", "api2"}},
		{Name: "db", Nodes: []string{"db"}},
		{Name: "worker", Nodes: []string{"worker"}},
	}
	application := &harness.Application{Dependencies: []string{"db"}, Upstreams: []string{"api"}}
	standard := standardFor(harness.About{Roles: roles, Application: application}, 0)

	var names []string
	for _, s := range standard.Plan(nil, standard.TimeLimit()) {
		names = append(names, s.Fault.Name())
	}
	if got := strings.Join(names, " "); !strings.HasSuffix(got, "partition:db move:db move:api.all") {
		t.Errorf("got %s", got)
	}
}

func TestTheStandardFaultsVisitEveryServiceOfAnApplication(t *testing.T) {
	api := harness.Role{Name: "api", Nodes: []string{"api"}, ServesClients: true}
	workers := harness.Role{Name: "worker", Nodes: []string{"worker1", "worker2"}}
	pair := []string{"db1", "db2"}
	for want, roles := range map[string]harness.Roles{
		"pause:db/12s stop:api/1s kill:api/6s roll:worker.one/1s roll:worker.one/1s kill:worker/6s " + strings.Repeat("kill:worker/1s ", 3) +
			"kill:db/1s disconnect:db/3s unplug:db:frozen/3s pause:api/12s " + strings.Repeat("pause:worker/12s ", 5) +
			"kill:db/35s partition:db/12s move:db/1s": {api, workers, {Name: "db", Nodes: []string{"db"}}},
		"pause:db.L/18s stop:api/1s kill:api/6s kill:db.L/1s disconnect:db.L/3s unplug:db.L:frozen/3s kill:db.L/18s pause:api/12s " +
			"kill:db.all/35s partition:db.L/18s move:db.all/1s": {api, {Name: "db", Nodes: pair, HasLeader: true}},
		"pause:db/18s pause:db/18s stop:api/1s kill:api/6s kill:db/1s disconnect:db/3s unplug:db:frozen/3s kill:db/18s kill:db/18s " +
			"pause:api/12s kill:db.all/35s partition:db/18s partition:db/18s move:db.all/1s": {api, {Name: "db", Nodes: pair}},
	} {
		standard := standardFor(harness.About{Roles: roles, Application: &harness.Application{Dependencies: []string{"db"}}}, 0)
		var steps []string
		for _, s := range standard.Plan(nil, standard.TimeLimit()) {
			steps = append(steps, strings.ReplaceAll(s.Fault.Name(), nemesis.LeaderOrOne, "L")+"/"+s.For.String())
		}
		if got := strings.Join(steps, " "); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestThePartitionOfAShardsPrimaryOutlastsItsFailover(t *testing.T) {
	shard := harness.Role{Name: "shard", Nodes: []string{"shard1", "shard2", "shard3"}, HasLeader: true}
	standard := standardFor(harness.About{Roles: harness.Roles{{Name: "router", Nodes: []string{"router"}, ServesClients: true}, shard}}, 0)
	var longest time.Duration
	for _, s := range standard.Plan(nil, standard.TimeLimit()) {
		if strings.HasPrefix(s.Fault.Name(), "partition:shard.") {
			longest = max(longest, s.For)
		}
	}
	if longest <= 10*time.Second {
		t.Errorf("the partition lasts %s, but a failover takes 10s", longest)
	}
}

func TestAShortTimeLimitKeepsTheFaultsThatFindTheMost(t *testing.T) {
	roles := harness.Roles{{Name: "api", Nodes: []string{"api"}, ServesClients: true}, {Name: "db", Nodes: []string{"db"}}}
	standard := standardFor(harness.About{Roles: roles, Application: &harness.Application{Dependencies: []string{"db"}}}, 0)
	const want = "pause:db/12s kill:api/6s kill:db/1s unplug:db:frozen/3s pause:api/12s kill:db/12s partition:db/12s "

	got := ""
	for _, s := range standard.Plan(nil, standard.ShortestTime()) {
		got += s.Fault.Name() + "/" + s.For.String() + " "
	}
	if !strings.HasPrefix(got, want) {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
