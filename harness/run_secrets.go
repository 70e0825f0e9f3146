package harness

import (
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/host/secret"
)

// secretsOf returns the redactor for the variables that a run records only by name.
//
// A run applies it to all text that it takes from a target, before that is stored or shown: errors, events, progress,
// versions, log records, the record of the faults, and the files of the nodes. Reports need no redaction of their own.
func secretsOf(target Target, variables []string) *secret.Redactor {
	return secret.New(secret.NamesInRun(target, variables)...)
}

// redactStrikes returns a function that passes strikes on to record, without secrets.
func redactStrikes(secrets *secret.Redactor, record func(history.Strike) error) func(history.Strike) error {
	return func(s history.Strike) error {
		s.Detail = secrets.Redact(s.Detail)
		s.Event = secrets.Redact(s.Event)
		s.Evidence = secrets.Redact(s.Evidence)
		s.Error = secrets.Redact(s.Error)
		return record(s)
	}
}
