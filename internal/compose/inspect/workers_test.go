package inspect

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/project"
)

func TestAWorkerThatExitsIsNotTakenForAJob(t *testing.T) {
	const isJob, isWorker = "[api] [api db]", "is that of a worker"
	unchanged := func(*inspection) {}
	runs := func(command string) func(*inspection) {
		return func(in *inspection) { in.servers[0].Command = strings.Fields(command) }
	}
	awaited := func(condition project.Condition) func(*inspection) {
		return func(in *inspection) {
			in.servers[1].DependsOn = []project.Dependency{{Service: in.servers[0].Service, Condition: condition}}
		}
	}
	addressed := func(in *inspection) {
		in.servers[0].Resolved.Ports = []int{8080}
		in.servers[0].Networks = []project.Attachment{{Aliases: []string{"tax"}}}
		in.references.hosts = map[string][]string{"api": {"tax"}}
	}
	stored := func(members ...string) plans.Plan {
		return plans.Plan{Connect: []string{"api:1000"}, Members: append(members, "api", "db")}
	}

	for _, c := range []struct {
		service string
		plan    plans.Plan
		change  func(*inspection)
		want    string
	}{
		{"worker", plans.Plan{}, unchanged, "--wait-for worker"},
		{"celeryworker", plans.Plan{}, unchanged, isWorker},
		{"worker-mail", plans.Plan{}, awaited(project.Started), isWorker},
		{"tasks", plans.Plan{}, runs("celery -A shop worker -l info"), isWorker},
		{"tasks", plans.Plan{}, runs("python /app/worker.py"), isWorker},
		{"tax", plans.Plan{}, awaited(project.Healthy), "api waits for it to be healthy"},
		{"tax", plans.Plan{}, addressed, "api is configured to connect to it"},
		{"mailer", stored("mailer"), unchanged, "the plan makes it a member"},
		{"worker", stored(), unchanged, isWorker},

		{"migrate", plans.Plan{}, awaited(project.Started), isJob},
		{"migrate", plans.Plan{}, func(in *inspection) { in.servers[0].Restart.AfterFailure = true }, isJob},
		{"worker-init", plans.Plan{}, unchanged, isJob},
		{"setup", plans.Plan{}, awaited(project.Healthy), isJob},
		{"drain", plans.Plan{}, runs("rq worker --burst"), isJob},
		{"prepare", plans.Plan{}, runs("chown worker /data"), isJob},
		{"worker", plans.Plan{}, awaited(project.Completed), isJob},
		{"worker", plans.Plan{WaitFor: []string{"worker"}}, unchanged, isJob},
		{"worker", plans.Plan{Connect: []string{"db"}}, unchanged, "[db] [db]"},
		{"worker", plans.Plan{Speaks: "redis"}, unchanged, "[db] [db]"},
	} {
		in := observed(t, c.plan, c.service+" job, api http db, db redis")
		c.change(in)
		expectChoice(t, in, c.want)
	}
}

func TestAWorkerInALoopOfRestarts(t *testing.T) {
	const runs = "[api] [mailer api db]"
	for name, c := range map[string]struct {
		othersUp, restarted time.Duration // ago
		hasFailed           bool
		want                string // "" if the inspection waits
	}{
		"it never stays up":              {listenTimeout + 2*time.Second, time.Second, false, "mailer keeps exiting with code 0"},
		"it may be waiting for another":  {quietTime + time.Second, time.Second, false, ""},
		"it has come up":                 {listenTimeout, restartInterval + time.Second, false, runs},
		"a failure is left to the start": {listenTimeout + 2*time.Second, time.Second, true, runs},
	} {
		in := observed(t, plans.Plan{}, "mailer worker db, api http db, db redis")
		for _, s := range in.servers {
			s.identified = time.Now().Add(-c.othersUp)
		}
		mailer := in.servers[0]
		mailer.restarted = time.Now().Add(-c.restarted)
		mailer.hasEverFailed = c.hasFailed

		if isSettled := in.isSettled(mailer); isSettled != (c.want != "") {
			t.Errorf("%s: settled is %t", name, isSettled)
		} else if isSettled {
			expectChoice(t, in, c.want)
		}
	}
}
