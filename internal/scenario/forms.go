package scenario

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/nodeevent"
)

// Form describes one way to write a step, for errors and for the manual.
type Form struct{ Syntax, Doc, Example string }

// eventVerbs are the second words of the events that are not about the leader.
var eventVerbs = []string{"starts", "ends", nodeevent.Logs, nodeevent.Renames, nodeevent.Syncs, nodeevent.Reaches}

// Forms has every kind of step.
var Forms = []Form{{
	Syntax: "let NAME = NODES", Example: "let old = leader",
	Doc: "Names the nodes that a selector means now. Later steps can use the name wherever they take nodes.\n\n" +
		"A selector is a node, a role, an earlier name or one of these words: `leader`; `follower`, a running node " +
		"that neither leads nor has a name; `one`, `minority` or `majority` of the running nodes, preferably " +
		"without a name; `others`, all nodes without a name; and `all`. The seed makes each choice. A word applies " +
		"to the nodes that serve clients, or to one role, as in `db.leader`. `+` joins selectors.",
}, {
	Syntax: "FAULT [for DURATION]", Example: "kill:old for 3s",
	Doc: "Injects any [fault](faults.md). With `for`, the step lasts that long and then heals the fault. Otherwise " +
		"the fault stays until a step heals it, or the scenario ends. An `admin` fault without `for` ends when the " +
		"server responds. The fault must hit every node that it names, and must take effect. " +
		"It can hit only running nodes, so partition a node before you kill it.",
}, {
	Syntax: "heal [FAULT]", Example: "heal kill:old",
	Doc: "Heals every active fault, or only those with a name or of a kind, such as `partition`. The heal of a kill " +
		"restarts the node, but does not wait until it serves.",
}, {
	Syntax: "OPERATION [ARGUMENTS] on NODE [-> PATTERN]", Example: "read x on old -> 2",
	Doc: "Sends an operation of the workload, or a named call of an application. It enters the history, which the " +
		"checkers judge. The arguments are a key and numbers, as in `write x 1`, `cas x 1 2` and " +
		"`txn r x, append y 1`. A node's operations use one client, unless they overlap. Without `workload`, " +
		"capsize chooses one that has the operations. The workloads of logs allow only `load on`.\n\n" +
		"The outcome is the value that was read, `nothing`, `ok`, `mismatch`, `failed`, or `unknown` if there was " +
		"no definite response. None of these is an error of the step. A pattern is that text, a `/regexp/` that " +
		"matches a part of it, or either after `not`. An outcome that does not match is a violation. " +
		"`not 1` also matches a failure, except after `until`, which waits for a response.",
}, {
	Syntax: "in NODES: COMMAND [-> PATTERN]", Example: "in old: redis-cli role -> /slave/",
	Doc: "Runs a shell command on each of the nodes, or sends it a [request template](../calls.md). `{NAME}` stands " +
		"for the nodes of a name. The command must succeed. Its output is the outcome, to which a pattern applies. " +
		"A template may pick a part first, as in `GET /status -> .role -> leader`. A JSON response has sorted keys " +
		"and no spaces.\n\n" +
		"A shell command runs in `sh -e`, so it ends at its first error. " +
		"A plan with commands needs trust. A built-in datastore takes only shell commands, and only outside " +
		"simulation. `raft` and `lww` take none.",
}, {
	Syntax: "until CONDITION", Example: "until leader is not old",
	Doc: "Waits for a condition, for at most `time_limit`:\n\n" +
		"- `leader is NODES`, `leader is not NODES` or `NODE leads`.\n" +
		"- An operation or a command, which is repeated until it succeeds, or matches its pattern.\n" +
		"- `leader changes` or `NODE logs TEXT`, since the previous step began. `node` stands for any node.\n" +
		"- `FAULT starts` or `FAULT ends`, for a fault in the background.\n" +
		"- For a simulated server, `NODE renames TEXT`, `NODE syncs TEXT` or `NODE reaches SITE`. The node stops at " +
		"the event, as it does at `logs`, and a fault in the next step prefers it.\n\n" +
		"A delay can come first, as in `until 300ms after leader changes`.",
}, {
	Syntax: "STEP -> PATTERN within DURATION", Example: "read x on old -> 2 within 10s",
	Doc: "Repeats an operation or a command until its outcome matches. If it still differs after the duration, that " +
		"is a violation. With `until`, the run would be unknown instead.",
}, {
	Syntax: "STEP in the background", Example: "write x 2 on old in the background",
	Doc: "Goes on to the next step once an operation, a command, or a fault with `for` has begun. The scenario ends " +
		"when all such steps have.",
}, {
	Syntax: "wait DURATION", Example: "wait 10s",
	Doc: "Lets time pass. Prefer `until`, which still fits when the server or the machine changes.",
}, {
	Syntax: "elect NODE", Example: "elect n3",
	Doc: "Makes a node the leader of a cluster of three or more. capsize lets a minority miss a write, and cuts off " +
		"the leader until the node has won an election.",
}, {
	Syntax: "start NODE", Example: "start n4",
	Doc: "Starts a node, which is left out of the first cluster because this step names it. If the plan has " +
		"`add_member`, that runs first. In a built-in target that supports `leave`, the node is removed before the " +
		"first step, and this step adds it again with an empty disk. The node may need a moment before it " +
		"serves, so wait for that with `until`.",
}, {
	Syntax: "load on|off", Example: "load on",
	Doc: "Starts or stops the workload's random clients, which are off at first. They use the keys `k0`, `k1` and " +
		"so on, which steps cannot name.",
}}

// formOf returns the syntax of the step that begins with a keyword, or "".
func formOf(keyword string) string {
	at := slices.IndexFunc(Forms, func(f Form) bool { return strings.HasPrefix(f.Syntax, keyword+" ") })
	if at < 0 || keyword != strings.ToLower(keyword) {
		return ""
	}
	return `"` + Forms[at].Syntax + `", as in "` + Forms[at].Example + `"`
}

// Keywords returns the words with which the steps begin that are neither faults nor operations.
func Keywords() (words []string) {
	for _, f := range Forms {
		if word, _, _ := strings.Cut(f.Syntax, " "); word == strings.ToLower(word) {
			words = append(words, word)
		}
	}
	return words
}
