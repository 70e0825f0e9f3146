package testtier

import "testing"

func TestOnlySelectedSystemTestsRun(t *testing.T) {
	defer setShort(t, testing.Short())
	setShort(t, false)
	tests := [...]func(testing.TB){
		func(t testing.TB) { System(t) },
		func(t testing.TB) { Datastore(t, "redis") },
		func(t testing.TB) { System(Datastore(t, "redis")) },
		func(t testing.TB) { Prerequisite(t).Skip("missing") },
	}
	for _, c := range []struct {
		name, system, nightly, selection string
		want                             [len(tests)]string
	}{
		{"no selection", "1", "", "", [...]string{"ran", "ran", "ran", "failed"}},
		{"this package", "1", "", "internal/testing/testtier targets/etcd", [...]string{"ran", "skipped", "skipped", "failed"}},
		{"the test", "1", "", "checkers " + t.Name(), [...]string{"ran", "skipped", "skipped", "failed"}},
		{"the datastore", "1", "", "internal targets/redis", [...]string{"skipped", "ran", "ran", "failed"}},
		{"nightly", "", "1", "checkers", [...]string{"ran", "ran", "ran", "failed"}},
		{"default tier", "", "", "internal/testing/testtier targets/redis", [...]string{"skipped", "skipped", "skipped", "skipped"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv(systemVariable, c.system)
			t.Setenv(nightlyVariable, c.nightly)
			t.Setenv(selectionVariable, c.selection)
			if got, want := IsSystem(), c.want[0] == "ran" && c.name != "the test"; got != want {
				t.Errorf("IsSystem returns %t, want %t", got, want)
			}
			for i, test := range tests {
				t.Run("", func(t *testing.T) {
					if got := outcome(t, test); got != c.want[i] {
						t.Errorf("test %d %s, want %s", i, got, c.want[i])
					}
				})
			}
		})
	}
}

func TestASubtestBelongsToTheDatastoreOfItsParent(t *testing.T) {
	defer setShort(t, testing.Short())
	setShort(t, false)
	t.Setenv(systemVariable, "1")
	t.Setenv(nightlyVariable, "")
	t.Setenv(selectionVariable, "targets/redis")

	if got := outcome(t, func(t testing.TB) { Datastore(t, "redis") }); got != "ran" {
		t.Fatalf("the parent %s", got)
	}
	t.Run("child", func(t *testing.T) {
		if got := outcome(t, func(t testing.TB) { System(t) }); got != "ran" {
			t.Errorf("the subtest %s", got)
		}
	})
}

func TestAGroupAddsToTheSelection(t *testing.T) {
	defer setShort(t, testing.Short())
	setShort(t, false)
	tests := [...]func(testing.TB){
		func(t testing.TB) { System(t) },
		func(t testing.TB) { Datastore(t, "redis") },
		func(testing.TB) {},
	}
	for _, c := range []struct {
		name, system, selection string
		want                    [len(tests)]string
	}{
		{"the group", "1", "checkers manual", [...]string{"ran", "skipped", "ran"}},
		{"another group", "1", "browser", [...]string{"skipped", "skipped", "ran"}},
		{"this package", "1", "internal/testing/testtier", [...]string{"ran", "skipped", "ran"}},
		{"the datastore", "1", "targets/redis", [...]string{"skipped", "ran", "ran"}},
		{"default tier", "", "manual", [...]string{"skipped", "skipped", "ran"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv(systemVariable, c.system)
			t.Setenv(nightlyVariable, "")
			t.Setenv(selectionVariable, c.selection)
			Manual.Add(t)
			for i, test := range tests {
				t.Run("", func(t *testing.T) {
					if got := outcome(t, test); got != c.want[i] {
						t.Errorf("test %d %s, want %s", i, got, c.want[i])
					}
				})
			}
		})
	}
}
