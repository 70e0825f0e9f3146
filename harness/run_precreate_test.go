package harness

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
)

// creatingTest returns a test whose workload has four keys, and calls create for each of them.
func creatingTest(t *testing.T, create func(node, key string) error) Test {
	test := fakeTest(t)
	test.Rate = 100
	test.Workload.Precreate = func(Load, int) []Call {
		return []Call{{F: "create", Key: "a"}, {F: "create", Key: "b"}, {F: "create", Key: "c"}, {F: "create", Key: "d"}}
	}
	invoke := test.Workload.Invoke
	test.Workload.Invoke = func(ctx context.Context, client Client, call Call) (Result, error) {
		if call.F == "create" {
			return Result{}, create(client.(fakeClient).node.name, call.Key)
		}
		return invoke(ctx, client, call)
	}
	return test
}

func TestKeysArePrecreatedOnlyOnRequest(t *testing.T) {
	for requested, want := range map[bool][]string{true: {"n1 a", "n2 b", "n3 c", "n1 d"}, false: nil} {
		var created []string
		test := creatingTest(t, func(node, key string) error {
			created = append(created, node+" "+key)
			return nil
		})
		test.Precreate = requested
		res, err := inBubble(t, test)
		if err != nil || res.Verdict != Valid || !slices.Equal(created, want) {
			t.Errorf("Precreate = %t: created %q, verdict %s, error %v", requested, created, res.Verdict, err)
		}
	}
}

func TestPrecreateErrors(t *testing.T) {
	test := creatingTest(t, func(string, string) error { return errors.New("quota exceeded") })
	test.Precreate = true
	if _, err := inBubble(t, test); err == nil || !strings.Contains(err.Error(), "cannot create a before the load: quota exceeded") {
		t.Errorf("with a failing server: %v", err)
	}

	test.Rate = 0
	if _, err := inBubble(t, test); !errors.Is(err, ErrRefused) {
		t.Errorf("without a rate: %v", err)
	}
}
