package nodes

import (
	"context"
	"errors"
	"io"
	"regexp"
	"strings"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// explainOptions adds the server's complaint and advice to an error, if a node with options has exited during startup.
func (d *deployment) explainOptions(ctx context.Context, err error) error {
	var exited exitError
	if !errors.As(err, &exited) || len(exited.node.cluster.spec.Options) == 0 {
		return err
	}

	// The complaint is often followed by a usage message or a stack trace, which is all that the error quotes.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), askLimit)
	defer cancel()
	var log []byte
	if reader, err := d.Logs(ctx, exited.node.name); err == nil { // otherwise the advice is less specific
		log, _ = io.ReadAll(reader)
	}

	options := exited.node.cluster.spec.Options
	name, line := findComplaint(printable(string(log)), options)
	if name == "" {
		return advice.Error{Err: err, Do: "if the server starts without options, correct or remove " + strings.Join(options.Names(), " or ")}
	}
	var quoted withLog
	if errors.As(err, &quoted) && strings.HasSuffix(quoted.Log(), line) { // the error shows it already
		line = ""
	}
	return advice.Error{Err: err, Why: line, Do: "correct or remove the option " + name}
}

// complaint tells an error message from the configuration that many servers print when they start.
var complaint = regexp.MustCompile(`(?i)error|fatal|invalid|unknown|unrecognized|not defined|exception|must be|cannot|couldn't`)

// maxComplaint is the length of the longest log line that can be a complaint. Longer ones list a whole configuration.
const maxComplaint = 500

// findComplaint returns the first error message in a log that names an option or quotes its value, and the name of that option.
func findComplaint(log string, options record.Options) (name, line string) {
	// Servers print names in their own spelling.
	fold := func(text string) string { return strings.ToLower(strings.ReplaceAll(text, "-", "_")) }
	for line := range strings.Lines(log) {
		if len(line) > maxComplaint || !complaint.MatchString(line) {
			continue
		}
		for _, name := range options.Names() {
			if strings.Contains(fold(line), fold(name)) || strings.Contains(line, `"`+options[name]+`"`) {
				return name, strings.TrimSpace(line)
			}
		}
	}
	return "", ""
}
