package nemesis_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/virtual"
	"github.com/capsize-dev/capsize/workloads"
)

// dataBug is a planted bug of a [sharedStore] that only some data triggers.
type dataBug string

const (
	noDataBug      dataBug = "none"
	staleOverflow  dataBug = "an overwrite keeps the old second page"
	versionWraps   dataBug = "a key is lost at its 128th version"
	directoryFills dataBug = "the 65th key evicts the first"
)

// sharedStore is the client of every node. Its registers are in memory, so faults do not affect them.
type sharedStore struct {
	padding.Registers
	bug dataBug

	mu       sync.Mutex
	values   map[string]string
	versions map[string]int
}

func (*sharedStore) Close() error { return nil }

func (s *sharedStore) Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	stored, found := s.values[key]
	if !found {
		return 0, false, 0, nil
	}
	text := padding.Remove(ctx, stored)
	if value, err = strconv.ParseInt(text, 10, 64); err != nil {
		value = padding.Substitute(ctx, text, padding.Corrupt)
	}
	return value, true, 0, nil
}

func (s *sharedStore) Write(ctx context.Context, key string, value int64) (revision int64, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.put(key, padding.Number(ctx, value))
	return 0, nil
}

func (s *sharedStore) CompareAndSet(ctx context.Context, key string, old, new int64) (revision int64, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.values[key] != padding.Number(ctx, old) {
		return 0, harness.ErrConditionFailed
	}
	s.put(key, padding.Number(ctx, new))
	return 0, nil
}

func (s *sharedStore) put(key, value string) {
	const page = 4096
	old := s.values[key]
	s.values[key] = value
	s.versions[key]++

	switch {
	case s.bug == staleOverflow && len(old) > page && len(value) > page:
		s.values[key] = value[:page] + old[page:]
	case s.bug == versionWraps && s.versions[key] == 128:
		delete(s.values, key)
	case s.bug == directoryFills && len(s.versions) == 65:
		delete(s.values, "k0")
	}
}

// storeTarget starts a [sharedStore].
type storeTarget struct {
	bug   dataBug
	about harness.About
}

func (storeTarget) Name() string { return "store" }

func (t storeTarget) About() harness.About {
	t.about.Client = (*sharedStore)(nil)
	t.about.Runtimes = []string{harness.VirtualRuntime}
	return t.about
}

func (t storeTarget) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	if env.Tuning[plankey.OpsPerKey]+env.Tuning[plankey.ValueSize] != "" {
		return nil, fmt.Errorf("the target got parameters that it has not declared: %s", env.Tuning)
	}
	store := &sharedStore{bug: t.bug, values: map[string]string{}, versions: map[string]int{}}
	return virtual.Start(ctx, env, virtual.Spec{
		Serve: func(ctx context.Context, m *virtual.Machine) error {
			listener, err := m.Listen("tcp", ":1") // the node is then ready
			if err != nil {
				return err
			}
			<-ctx.Done()
			return listener.Close()
		},
		Dial: func(context.Context, *virtual.Node) (harness.Client, error) { return store, nil },
	})
}

func TestASwarmFindsBugsThatNeedOtherData(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates several searches")
	}
	t.Parallel()
	const seeds = 10
	for name, bug := range map[string]dataBug{
		"correct": noDataBug, "large values": staleOverflow, "long-lived keys": versionWraps, "short-lived keys": directoryFills,
	} {
		search := func(t *testing.T, tuning harness.Tuning) harness.Results {
			return harnesstest.Search(t, seeds, harness.Test{
				Target: storeTarget{bug: bug}, Workload: workloads.Register(), Seed: 1, Rate: 400, TimeLimit: 5 * time.Second,
				Nemesis: []harness.Nemesis{}, Tuning: tuning,
			})
		}
		t.Run(name, func(t *testing.T) {
			want := harness.Invalid
			if bug == noDataBug {
				want = harness.Valid
			}
			if res := search(t, nil); res.Verdict != want {
				t.Errorf("got %s, want %s: %s", res.Verdict, want, res.Reason)
			}
		})
		if bug == noDataBug {
			continue
		}
		t.Run(name+" without variation", func(t *testing.T) {
			if res := search(t, harness.Tuning{}); res.Verdict != harness.Valid {
				t.Errorf("got %s: %s", res.Verdict, res.Reason)
			}
		})
	}
}

// drawnData returns the values that a parameter has for some seeds, with 0 for the default.
func drawnData(test harness.Test, parameter string) map[int]bool {
	values := map[int]bool{}
	for test.Seed = range uint64(200) {
		value, _ := strconv.Atoi(nemesis.Search(test).Tuning[parameter])
		values[value] = true
	}
	return values
}

func TestASwarmChoosesOnlyDataThatSuitsTheRun(t *testing.T) {
	own := storeTarget{about: harness.About{Command: "./server"}}
	application := storeTarget{about: harness.About{Application: &harness.Application{}}}
	heavy := harness.Test{Target: storeTarget{}, Workload: workloads.Register(), Rate: 2000, TimeLimit: 10 * time.Second}
	registerLifetimes := []int{0, 8, 30, 500, 10_000}
	for name, c := range map[string]struct {
		test             harness.Test
		lifetimes, sizes []int
	}{
		"registers":    {harness.Test{Target: storeTarget{}, Workload: workloads.Register()}, registerLifetimes, []int{0, 200, 2000, 6000, 16384}},
		"a heavy load": {heavy, registerLifetimes, []int{0, 200, 2000}},
		"no padding":   {harness.Test{Target: storeTarget{}, Workload: workloads.Append()}, []int{0, 8, 30, 500, 1500}, []int{0}},
		"fixed keys":   {harness.Test{Target: storeTarget{}, Workload: workloads.Queue()}, []int{0}, []int{0}},
		"own server":   {harness.Test{Target: own, Workload: workloads.Register()}, registerLifetimes, []int{0}},
		"application":  {harness.Test{Target: application, Workload: workloads.Register()}, []int{0}, []int{0}},
	} {
		if got := slices.Sorted(maps.Keys(drawnData(c.test, plankey.OpsPerKey))); !slices.Equal(got, c.lifetimes) {
			t.Errorf("%s: got the lifetimes %v, want %v", name, got, c.lifetimes)
		}
		if got := slices.Sorted(maps.Keys(drawnData(c.test, plankey.ValueSize))); !slices.Equal(got, c.sizes) {
			t.Errorf("%s: got the sizes %v, want %v", name, got, c.sizes)
		}
	}
}

func TestDataParametersWithoutAnEffectAreRefused(t *testing.T) {
	for _, c := range []struct {
		workload     harness.Workload
		tuning, want string
	}{
		{workloads.RegisterOnce(), "ops-per-key=8", "decides itself how long it uses a key"},
		{workloads.Counter(), "value-size=100", "does not pad the values of the workload counter"},
		{workloads.Register(), "value-size=60001", "must be an integer from 1 to 60000"},
		{workloads.Register(), "ops-per-key=0", "must be an integer from 1"},
	} {
		tuning, _ := record.ParseTuning(c.tuning)
		_, err := harness.Plan(harness.Test{Target: storeTarget{}, Workload: c.workload, Tuning: tuning})
		if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s with %s: %v", c.workload.Name, c.tuning, err)
		}
	}
}
