package targets_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/testing/datastoretest"
	"github.com/capsize-dev/capsize/targets"
)

func named(t *testing.T, fullName string) harness.Target {
	t.Helper()
	target, err := builtIn.Target(fullName)
	if err != nil {
		t.Fatal(err)
	}
	return target
}

func TestOptionsRestoreTheVendorsTimeouts(t *testing.T) {
	for _, target := range targets.All() {
		own := harness.AboutOf(target)
		defaults := record.Options{}
		for _, o := range own.Overrides {
			if o.Default == "" || o.Value == o.Default {
				t.Errorf("%s lists %s", target.Name(), o)
			}
			if o.Timeout {
				defaults[o.Name] = o.Default
			}
		}

		name := defaults.After(target.Name())
		restored := harness.AboutOf(named(t, name))
		hasTimeout := slices.ContainsFunc(restored.Overrides, func(o harness.Override) bool { return o.Timeout })
		if hasTimeout || len(restored.Overrides) != len(own.Overrides)-len(defaults) {
			t.Errorf("%s lists %v", name, restored.Overrides)
		}
		if restored.Failover < own.Failover {
			t.Errorf("%s fails over in %s, but in %s with shorter timeouts", name, restored.Failover, own.Failover)
		}
	}
}

func TestOverridesAreInTheConfiguration(t *testing.T) {
	var names []string
	for _, suite := range datastoretest.All(t) {
		names = append(names, suite.Overridden...)
	}
	for _, name := range names {
		target := named(t, name)
		configuration := configurationOf(target, nil)
		for _, o := range harness.AboutOf(target).Overrides {
			pattern := regexp.QuoteMeta(strings.TrimPrefix(o.Name, "jetstream.")) + `[ =:"]+` + regexp.QuoteMeta(o.Value)
			switch {
			case strings.HasPrefix(o.Name, "stream."), o.Name == "default_transaction_isolation":
				continue // a client sends these
			case o.Name == "wal_segment_size":
				pattern = `wal-segsize[ =:"]+` + strings.TrimSuffix(o.Value, "MB")
			case strings.HasSuffix(o.Name, "ERL_ARGS"):
				pattern = regexp.QuoteMeta(o.Value)
			}
			if !regexp.MustCompile(pattern).MatchString(configuration) {
				t.Errorf("%s lists %s, but has:\n%s", name, o, configuration)
			}
		}
	}
}

func TestTheConfigurationIsInTheProductsSyntax(t *testing.T) {
	cases := map[string][]string{}
	for _, suite := range datastoretest.All(t) {
		maps.Copy(cases, suite.Configuration)
	}
	for name, want := range cases {
		var lines []string
		for _, snippet := range harness.AboutOf(named(t, name)).Configuration(3) {
			for _, line := range snippet.Lines {
				lines = append(lines, snippet.Place+": "+line)
			}
		}
		text := strings.Join(lines, "\n")
		if slices.ContainsFunc(want, func(line string) bool { return !strings.Contains(text, line) }) || len(want) == 0 && text != "" {
			t.Errorf("%s has\n%s\nwant %q", name, text, want)
		}
	}
}

func TestTheConfigurationOmitsNoOverride(t *testing.T) {
	for _, target := range targets.All() {
		about := harness.AboutOf(target)
		if about.Configuration == nil {
			if about.Image != "" {
				t.Errorf("%s has no configuration", target.Name())
			}
			continue
		}
		text := strings.ToLower(fmt.Sprint(about.Configuration(3)))
		for _, o := range about.Overrides {
			key := strings.ToLower(o.Name[strings.LastIndex(o.Name, ".")+1:])
			isSpelledDifferently := key == "default_transaction_isolation" || key == "wal_segment_size"
			if !strings.Contains(text, key) && !isSpelledDifferently {
				t.Errorf("%s lacks %s: %s", target.Name(), o, text)
			}
		}
	}
}

func TestFailoverFollowsTheTimeouts(t *testing.T) {
	cases := map[string]time.Duration{"raft": 0, "raft,election=3s": 16 * time.Second}
	for _, suite := range datastoretest.All(t) {
		maps.Copy(cases, suite.Failover)
	}
	for name, want := range cases {
		if got := harness.AboutOf(named(t, name)).Failover; got != want {
			t.Errorf("%s fails over in %s, want %s", name, got, want)
		}
	}
}
