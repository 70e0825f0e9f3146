package checkers_test

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/workloads"
)

func TestGuess(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{ // want "" if no model fits
		{"register", "0 invoke write 1\n0 ok write\n1 invoke read\n1 ok read 1", "register"},
		{"jepsen", "0 invoke w 1\n0 ok w 1\n1 invoke r\n1 ok r 1", "register"},
		{"cas", "0 invoke cas [1 2]\n0 fail cas\n1 invoke read\n1 ok read 1", "cas-register"},
		{"delete", "0 invoke write 1\n0 ok write\n0 invoke del\n0 ok del true", "register"},
		{"revisions", "0 invoke write 1\n0 ok write 12\n1 invoke read\n1 ok read [1 12]", "versioned-register"},
		{"values that are lists", "0 invoke write [1 2]\n0 ok write [1 2]\n1 invoke read\n1 ok read [1 2]", "register"},
		{"append", "0 invoke append 1\n0 ok append\n1 invoke read\n1 ok read [1]", "append"},
		{"set", "0 invoke add 1\n0 ok add\n1 invoke read\n1 ok read [1]", "set"},
		{"counter", "0 invoke add 1\n0 ok add\n1 invoke read\n1 ok read 1", "counter"},
		{"set and counter", "0 invoke add 1\n0 ok add\n1 invoke read\n1 ok read 1\n1 invoke read\n1 ok read [1]", ""},
		{"list transactions", "0 invoke txn [[append 1 2]]\n0 ok txn [[append 1 2]]", "list-append"},
		{"register transactions", "0 invoke txn [[w 1 2]]\n0 ok txn [[w 1 2]]", "rw-register"},
		{
			"long fork", "0 invoke txn [[w 1 2]]\n1 invoke txn [[w 2 2]]\n2 invoke txn [[w 3 2]]\n3 invoke txn [[r 1 nil] [r 2 nil]]",
			"rw-register",
		},
		{"bank", "0 invoke transfer [0 1 5]\n0 ok transfer", "bank"},
		{"transactions and reads", "0 invoke txn [[w 1 2]]\n0 ok txn [[w 1 2]]\n0 invoke read", ""},
		{"queue", "0 invoke enqueue 1\n0 ok enqueue", "queue"},
		{"lock", "0 invoke acquire\n0 ok acquire\n0 invoke release\n0 ok release", "lock"},
		{"tokens", "0 invoke acquire\n0 ok acquire 7", "fenced-lock"},
		{"tokens in a map", "0 invoke acquire\n0 ok acquire [[by a] [fencing-token 7]]", "fenced-lock"},
		{"a lock that says yes", "0 invoke acquire\n0 ok acquire [[acquired true]]\n1 invoke acquire\n1 ok acquire OK", "lock"},
		{"tokens or not", "0 invoke acquire\n0 ok acquire [[lease 7] [by a]]", ""},
		{"tokens or yes", "0 invoke acquire\n0 ok acquire 1\n1 invoke acquire\n1 ok acquire 1", ""},
		{"set with remove", "0 invoke remove 1\n0 ok remove\n1 invoke read\n1 ok read [1]", "mutable-set"},
		{"set by element", "0 invoke add 1\n0 ok add\n1 invoke contains 1\n1 ok contains true", "member-set"},
		{"stack", "0 invoke push 1\n0 ok push", ""},
		{"mixed", "0 invoke add 1\n0 ok add\n0 invoke append 1\n0 ok append", ""},
		{"empty", "", ""},
	} {
		m, why, err := checkers.Guess(workloads.Models(), parseHistory(t, c.text))
		if m.Name != c.want || (err == nil) != (c.want != "") || (why == "") != (err != nil) {
			t.Errorf("%s: guessed %q (%s), %v; want %q", c.name, m.Name, why, err, c.want)
		}
	}
}

func TestByName(t *testing.T) {
	for _, m := range workloads.Models() {
		if m.Doc == "" || len(m.Functions) == 0 {
			t.Errorf("%s has no description or functions", m.Name)
		}
		if found, err := checkers.ByName(workloads.Models(), m.Name); err != nil || found.Name != m.Name {
			t.Errorf("%s: found %q, %v", m.Name, found.Name, err)
		}
	}
	if _, err := checkers.ByName(workloads.Models(), "registr"); err == nil || !strings.Contains(err.Error(), `mean "register"?`) {
		t.Errorf("%v does not name the nearest", err)
	}
}

// TestNotOfThisModel: a history of another datatype is an error of the user, not a violation.
func TestNotOfThisModel(t *testing.T) {
	for _, c := range []struct{ model, text, problem string }{
		{"register", "0 invoke cas [1 2]\n0 ok cas", `"cas"`},
		{"cas-register", "0 invoke cas 1\n0 ok cas", "[old new]"},
		{"append", "0 invoke read\n0 ok read 5", "expected a list"},
		{"counter", "0 invoke add x\n0 ok add", "not an integer"},
		{"counter", "0 invoke read\n0 ok read [1]", "not an integer"},
		{"member-set", "0 invoke contains 1\n0 ok contains 1", "true or false"},
		{"member-set", "0 invoke add\n0 ok add", "element"},
		{"member-set", "0 invoke read\n0 ok read [1]", "contains"},
		{"versioned-register", "0 invoke read\n0 ok read 5", "revision"},
		{"queue", "0 invoke enqueue nil\n0 ok enqueue", "element"},
		{"fenced-lock", "0 invoke acquire\n0 ok acquire", "token"},
		{"set", "0 invoke read\n0 ok read 5", "list"},
		{"set", "0 invoke txn\n0 ok txn", "txn"},
	} {
		_, err := checkerOf(t, c.model).Check(t.Context(), parseHistory(t, c.text))
		if err == nil || !strings.Contains(err.Error(), c.problem) {
			t.Errorf("%s: error %v, want one about %q", c.model, err, c.problem)
		}
	}
}

func TestHistoryIsNotChanged(t *testing.T) {
	for _, model := range append([]string{"set"}, datatypes...) {
		h := goldenHistory(model, 3)
		before := show(h.Pairs)
		if _, err := checkerOf(t, model).Check(t.Context(), h); err != nil {
			t.Fatal(err)
		}
		if show(h.Pairs) != before {
			t.Errorf("%s: the checker changed the history", model)
		}
	}
}
