package nemesis_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

func TestEvidenceOfAdminCommands(t *testing.T) {
	rejected := errors.New("no leader")
	for _, c := range []struct {
		fault     string
		takes     time.Duration
		rejection error
		effect    bool
		says      string
	}{
		{"admin:n2:compact", 3 * time.Millisecond, nil, true, "The command compact succeeded on n2 in 3ms: done."},
		{"admin:n2:compact", 0, rejected, false, "The command compact failed on n2: no leader."},
		{"admin:n2:compact", time.Hour, nil, false, "had not finished when the fault ended"},
		{"interrupt:n2:compact", time.Hour, nil, true, "into the command compact, before its response. Node n2 (pid 101) was confirmed to be dead"},
		{"interrupt:n2:compact", time.Microsecond, nil, true, "after the command compact had succeeded: done."},
		{"interrupt:n2:compact", 0, rejected, false, "The command compact failed on n2: no leader."},
		{"interrupt:n2:compact@wal.go:812", time.Hour, nil, true, "killed 30ms into the command"},
		{"interrupt:n2:compact@exit.go:1", time.Hour, nil, false, "Node n2 exited during the command compact"},
	} {
		synctest.Test(t, func(t *testing.T) {
			cluster := newCluster(3)
			n := cluster.node("n2")
			n.commandTime = c.takes
			n.rejection = c.rejection

			injection := strike(t, mustParse(t, c.fault), cluster, 1)
			if e := proof(t, injection.Evidence); e.TookEffect != c.effect || !strings.Contains(e.Text, c.says) {
				t.Errorf("%s taking %v: %+v, want %t and %q", c.fault, c.takes, e, c.effect, c.says)
			}
			mustHeal(t, injection)
			if !slices.Equal(n.received, []string{"compact"}) || n.state != harness.Running || !injection.Discards {
				t.Errorf("%s: n2 received %q and is %s; Discards is %t", c.fault, n.received, n.state, injection.Discards)
			}
		})
	}
}

// No other fault can be healed during Inject, and the command may need exactly that.
func TestAdminDoesNotWaitForItsCommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(1)
		c.node("n1").commandTime = time.Hour
		began := time.Now()
		if injection := strike(t, nemesis.Admin(nemesis.One, "defragment"), c, 1); time.Since(began) > 0 || injection.Discards {
			t.Errorf("Inject took %v; Discards is %t", time.Since(began), injection.Discards)
		}
	})
}

// The command has been sent by then, so the record must have it.
func TestInterruptKillsEarlyIfTheLoadEnds(t *testing.T) {
	for _, fault := range []string{"interrupt:n1:compact:10s", "interrupt:n1:compact@unreached.go:1"} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(1)
			c.node("n1").commandTime = time.Hour
			ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
			defer cancel()

			injection, err := mustParse(t, fault).Inject(ctx, c, seeded(1))
			if err != nil || !injection.Discards || c.node("n1").state != harness.Dead {
				t.Fatalf("%s: Inject returned %+v and %v, and n1 is %s", fault, injection, err, c.node("n1").state)
			}
			if e := proof(t, injection.Evidence); !e.TookEffect || !strings.Contains(e.Text, "killed 1ms into the command") {
				t.Errorf("%s: the evidence is %+v", fault, e)
			}
			mustHeal(t, injection)
		})
	}
}

func TestInterruptCoversEachOrderOfMagnitude(t *testing.T) {
	var decades [3]int
	commands := map[string]bool{}
	for seed := range uint64(150) {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(1)
			began := time.Now()
			strike(t, nemesis.Interrupt(nemesis.One, "", time.Second), c, seed)
			switch delay := time.Since(began); {
			case delay < time.Millisecond || delay > time.Second:
				t.Errorf("seed %d waited for %v", seed, delay)
			case delay < 10*time.Millisecond:
				decades[0]++
			case delay < 100*time.Millisecond:
				decades[1]++
			default:
				decades[2]++
			}
			commands[c.node("n1").received[0]] = true
		})
	}
	if slices.Min(decades[:]) < 30 || len(commands) != 3 {
		t.Errorf("the delays fall into the decades %v, and the commands are %v", decades, commands)
	}
}

func TestUnknownAdminCommandsAreRefused(t *testing.T) {
	about := harness.About{AdminCommands: []string{"compact", "defragment"}}
	for _, name := range []string{"admin:one:compat", "interrupt:one:compat:5ms", "interrupt:one:compat@wal.go:812"} {
		err := nemesis.CheckTarget(mustParse(t, name), about)
		if err == nil || !strings.Contains(err.Error(), `(did you mean "compact"?); available commands: compact, defragment`) {
			t.Errorf("%s: %v", name, err)
		}
		if err := mustParse(t, name).Supports(newCluster(3)); err == nil {
			t.Errorf("a running cluster supports %s", name)
		}
	}
	if err := nemesis.CheckTarget(mustParse(t, "admin"), about); err != nil {
		t.Error(err)
	}
	if err := nemesis.CheckTarget(mustParse(t, "admin"), harness.About{}); err == nil || !strings.Contains(err.Error(), "no admin commands") {
		t.Errorf("a target without commands: %v", err)
	}

	for name, want := range map[string]string{
		"admin:one:Compact":         "invalid command name",
		"interrupt:one:5ms":         "as in interrupt:one:any:5ms",
		"interrupt:one:compact:1m":  "at most 10s",
		"interrupt:one:compact:":    "invalid delay",
		"admin:one:compact@a.go:12": "invalid command name",
	} {
		if _, err := nemesis.Parse(nemesis.All(), name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", name, err, want)
		}
	}
}

func TestAdminSelectsAmongTheRolesThatHaveTheCommand(t *testing.T) {
	newRoles := func() *cluster {
		c := newShop()
		for _, n := range c.nodes {
			n.(member).commands = map[string][]string{"db": {"compact"}, "cache": {}, "app": {"reload"}}[n.(member).role.Name]
		}
		return c
	}

	for name, want := range map[string][]string{
		"admin:one:reload":        {"reload on app1", "reload on app2"},
		"admin:db.leader":         {"compact on db2"},
		"admin:all":               {"compact on db1, db2 and db3, reload on app1 and app2"},
		"admin:db.all:compact":    {"compact on db1, db2 and db3"},
		"admin:leader:any":        {"compact on db2"},
		"admin:app1+db.leader":    {"compact on db2, reload on app1"},
		"admin:cache":             nil,
		"admin:app:compact":       nil,
		"admin:leader:reload":     nil,
		"interrupt:db+app:reload": nil,
	} {
		fault, err := nemesis.Parse(nemesis.WithRoles(nemesis.All(), shop), name)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for seed := range uint64(20) {
			if c := newRoles(); fault.Supports(c) == nil {
				got = append(got, strike(t, fault, c, seed).Detail)
			}
		}
		if got = slices.Compact(sorted(got)); !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}
