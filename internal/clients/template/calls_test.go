package template

import (
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/workloads"
)

// builtIn returns the built-in workload with a name, or nil for "".
func builtIn(t *testing.T, name string) *harness.Workload {
	t.Helper()
	if name == "" {
		return nil
	}
	w, err := workloads.ByName(name)
	if err != nil {
		t.Fatal(err)
	}
	return &w
}

// servedWorkloads returns the sorted names of the built-in workloads that the templates serve.
func servedWorkloads(calls *Calls) []string {
	var names []string
	for _, w := range workloads.All() {
		if calls.Serves(w) {
			names = append(names, w.Name)
		}
	}
	return slices.Sorted(slices.Values(names))
}

// definitionsOf returns a valid Redis template for each name.
func definitionsOf(names string) []string {
	var lines []string
	for name := range strings.FieldsSeq(names) {
		for _, op := range operations {
			if name == op.F || name == op.Name() {
				lines = append(lines, name+"=DO "+strings.Join(braced(op.Placeholders), " "))
				break
			}
		}
	}
	return lines
}

func TestTheTemplatesChooseTheWorkloads(t *testing.T) {
	for _, c := range []struct{ names, chosen, want string }{
		{"read write", "", "register register-once"},
		{"cas write read", "register-once", "register register-once"},
		{"read append", "", "append"},
		{"read set.add", "", "set"},
		{"counter.read add", "", "counter"},
		{"read add", "counter", "counter"},
		{"read add", "set", "set"},
		{"add remove contains", "", "member-set"},
		{"read add remove contains", "", "set member-set"},
		{"enqueue dequeue", "", "unordered-queue queue"},
		{"acquire release", "", "lock fenced-lock"},
		{"append fetch", "", "log"},
		{"append fetch delete", "watch", "log watch"},
		{"read append log.append fetch", "", "append log"},
		{"read write list.read append", "", "register register-once append"},
		{"read write enqueue dequeue", "", "register register-once unordered-queue queue"},
	} {
		calls, err := ParseCalls(definitionsOf(c.names), Redis, builtIn(t, c.chosen))
		if err != nil {
			t.Errorf("%s: %v", c.names, err)
			continue
		}

		want := strings.Fields(c.want) // the first is the default
		if got := calls.Recommended()[0]; got != want[0] {
			t.Errorf("%s: the default is %s, want %s", c.names, got, want[0])
		}
		slices.Sort(want)
		if got := servedWorkloads(calls); !slices.Equal(got, want) {
			t.Errorf("%s: got %s, want %s", c.names, got, want)
		}
	}
}

func TestRecommendationsAgreeWithTheWorkloads(t *testing.T) {
	for _, r := range recommended {
		w := builtIn(t, r.Name)
		if w.Datatype != r.Datatype || !slices.Equal(required(*w), r.Kinds) {
			t.Errorf("%s is a %s with %v, but is recommended for a %s with %v", w.Name, w.Datatype, required(*w), r.Datatype, r.Kinds)
		}
	}
}

func TestAUsersWorkloadNeedsADatatype(t *testing.T) {
	own := &harness.Workload{Name: "own", Kinds: []string{"read", "write"}}
	_, err := ParseCalls(definitionsOf("read write"), Redis, own)
	wantRefusal(t, "without a datatype", err, "the calls do not support the workload own")

	own.Datatype = "register"
	if _, err := ParseCalls(definitionsOf("read write"), Redis, own); err != nil {
		t.Error(err)
	}
}

func TestAmbiguousOrIncompleteCallsAreRefused(t *testing.T) {
	for _, c := range []struct{ names, chosen, want string }{
		{"read add", "", "rename it to set.add or counter.add"},
		{"read add", "register", "rename it to set.add or counter.add"},
		{"read write append", "register", "rename it to register.read or list.read"},
		{"read", "", "add a template for write"},
		{"write", "", "add a template for register.read"},
		{"read cas", "", "add a template for register.write"},
		{"read write enqueue", "", "add a template for queue.dequeue"},
		{"contains", "", "add a template for set.add and set.remove"},
		{"read counter.add", "set", "set the workload to counter, or add a template for set.read and set.add"},
		{"append", "log", "add a template for log.fetch"},
		{"append fetch", "watch", "add a template for log.delete"},
		{"read write enqueue dequeue", "bank", "set the workload to register or unordered-queue"},
		{"read write register.write", "", "register.write has two templates"},
		{"read register.read write", "", "or remove read"},
	} {
		_, err := ParseCalls(definitionsOf(c.names), Redis, builtIn(t, c.chosen))
		wantRefusal(t, c.names, err, c.want)
	}
}

func TestInvalidCallsAreRefused(t *testing.T) {
	for line, want := range map[string]string{
		"GET /{key}?a=b":                         "OPERATION=TEMPLATE",
		"raed=GET /{key}":                        `did you mean "read"?`,
		"write=":                                 "the template for write is empty",
		"write=PUT /{key}":                       "does not use {value}",
		"fetch=GET /{key}?n={limit}":             "does not use {offset}",
		"fetch=GET /{key}/{after} -> /(\\d+)/":   "needs two groups",
		"fetch=GET /{key}/{after} -> .a, .b, .c": "expected .FIELD",
		"dequeue=GET /{key} -> .a, .b":           "expected .FIELD",
		"write=PUT /k {value}":                   "does not use {key}",
		"cas=PUT /{key} {value}":                 "use {key}, {old}, {new}, {id} or {env:NAME}",
		"write=PUT :81/{key} {value}":            "set port to 81",
	} {
		_, err := ParseCalls([]string{line}, HTTP, nil)
		wantRefusal(t, line, err, want)
	}

	_, err := ParseCalls([]string{"write=PUT /{key} {value}"}, Redis, nil)
	wantRefusal(t, "HTTP for Redis", err, "set speaks to http")
}
