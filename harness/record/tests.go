package record

import "github.com/capsize-dev/capsize/internal/contract/testcommand"

// OwnTests describes a run whose operations are executions of a project's own test commands.
type OwnTests struct {
	// Template is the group of commands that the seed has chosen, out of Templates. It is "" for the commands of a plan that has no groups.
	Template  string `json:"template,omitempty"`
	Templates int    `json:"templates"`
	// HasNoLoad is true if the template has no command that runs during the faults, so that the services are the load.
	HasNoLoad bool `json:"no_load,omitempty"`
	// Killed counts the commands that capsize has killed to make way for an eventually command.
	Killed int `json:"killed,omitempty"`
	// SkippedFinally is true if a finally command could not run, because an earlier command did not end by itself.
	SkippedFinally bool `json:"skipped_finally,omitempty"`
	// Overdue has the commands that did not end within the operation timeout after the faults. Its type is not part of the API.
	Overdue []testcommand.Name `json:"overdue,omitempty"`
}
