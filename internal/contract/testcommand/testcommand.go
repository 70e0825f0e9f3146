// Package testcommand describes a project's own test commands, which replace the clients of capsize. Their names and their rules are those
// of Antithesis's test templates.
package testcommand

import (
	"context"
	"errors"
	"path"
	"strings"
)

// Layout is the directory in which an image has a subdirectory of commands for each template.
const Layout = "/opt/antithesis/test/v1"

// Workload is the name and the datatype of the workload in which each operation is one execution of a command.
const Workload = "tests"

// Operation is the function of those operations. Their key is the command's name.
const Operation = "run"

// The default faults stop no node, because tests in this layout may assume that. They overlap, as on its own platform.
const (
	NetworkFaults = "partition+slow"
	ProcessFaults = "pause"
	DefaultFaults = NetworkFaults + "+" + ProcessFaults
)

// Kind says when a command runs. It is the beginning of the command's name.
type Kind string

// The kinds.
const (
	First      Kind = "first"            // one runs before the faults
	Parallel   Kind = "parallel_driver"  // repeated, several at once
	Serial     Kind = "serial_driver"    // repeated, without other drivers
	Singleton  Kind = "singleton_driver" // one runs once, instead of all other drivers
	Anytime    Kind = "anytime"          // repeated beside the drivers
	Eventually Kind = "eventually"       // after the faults, when the running commands have been killed
	Finally    Kind = "finally"          // after the faults, if every command has ended by itself
)

// Kinds has every kind, in the order of a run.
var Kinds = []Kind{First, Parallel, Serial, Singleton, Anytime, Eventually, Finally}

// IsDriver reports whether commands of the kind use the system.
func (k Kind) IsDriver() bool { return k == Parallel || k == Serial || k == Singleton }

// IsLoad reports whether commands of the kind run during the faults.
func (k Kind) IsLoad() bool { return k.IsDriver() || k == Anytime }

// RunsOnce reports whether a command of the kind is a test by itself, so that its success means that something was checked.
func (k Kind) RunsOnce() bool { return k == Singleton || k == Eventually || k == Finally }

// Name is KIND_WORDS, or TEMPLATE/KIND_WORDS.
type Name string

// Kind returns "" if the name is not that of a command.
func (n Name) Kind() Kind {
	for _, kind := range Kinds {
		if strings.HasPrefix(path.Base(string(n)), string(kind)+"_") {
			return kind
		}
	}
	return ""
}

// Template returns the group of the command, or "". A run uses the commands of only one template.
func (n Name) Template() string {
	template, _ := path.Split(string(n))
	return strings.TrimSuffix(template, "/")
}

// InLayout returns the path at which the layout has the command.
func (n Name) InLayout() string { return Layout + "/" + string(n) }

// Command is a command in one node. Several nodes may have a command of one name.
type Command struct {
	Name Name
	Node string
	// Args is nil for a singleton driver that is the node's own program.
	Args []string
}

// Exit is how a command has ended by itself.
type Exit struct {
	Code   int
	Output string // of both streams; it may contain secrets
}

// ErrInterrupted is the error of a command whose node was stopped before the command had ended.
var ErrInterrupted = errors.New("its service was stopped")

// Runner runs commands in the nodes of a cluster. Its methods may be called concurrently.
type Runner interface {
	// IsUp reports whether a command can start in a node.
	IsUp(ctx context.Context, node string) bool
	// Run returns when the command has ended, or when ctx has. The command may then still be running.
	Run(ctx context.Context, c Command) (Exit, error)
	// KillAll kills the commands that are still running in a node.
	KillAll(ctx context.Context, node string) error
}

const testFinding, assertionFinding = `failed test "`, `failed assertion "`

// FindingName returns the name of the finding that a command has failed.
func FindingName(name Name) string { return testFinding + string(name) + `"` }

// AssertionFindingName returns the name of the finding that an assertion has failed.
func AssertionFindingName(message string) string { return assertionFinding + message + `"` }

// IsTestFinding reports whether a name is a result of [FindingName].
func IsTestFinding(name string) bool { return strings.HasPrefix(name, testFinding) }

// IsAssertionFinding reports whether a name is a result of [AssertionFindingName].
func IsAssertionFinding(name string) bool { return strings.HasPrefix(name, assertionFinding) }
