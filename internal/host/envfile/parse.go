package envfile

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"sync"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/sirupsen/logrus"
)

// LookupFunc finds a variable, as [os.LookupEnv] does.
type LookupFunc = func(name string) (value string, isSet bool)

const (
	// maxExpandedSize limits the values of a file together, because each line can double the previous one.
	maxExpandedSize = 4 << 20
	// MaxReferences limits the variables in a line, nested or not. compose-go scans the rest of the line again after
	// each default.
	MaxReferences = 256
)

// MostReferences returns the greatest number of variables with braces in one line of a text.
func MostReferences(text string) (most int) {
	for line := range strings.Lines(text) {
		most = max(most, strings.Count(strings.ReplaceAll(line, "$$", ""), "${"))
	}
	return most
}

// Parse adds the variables of an env file to a map. References resolve with outer first, and then with that map. An
// error never quotes the file, whose values may be secrets. Call [Silence] first.
func Parse(text string, to map[string]string, outer LookupFunc) error {
	if count := MostReferences(text); count > MaxReferences {
		return fmt.Errorf("a line has %d variables, but the limit is %d", count, MaxReferences)
	}

	// compose-go would find the earlier lines by itself, but then their sizes would not be counted.
	size := 0
	lookup := func(name string) (string, bool) {
		value, isSet := outer(name)
		if !isSet {
			value, isSet = to[name]
		}
		if size += len(value); size > maxExpandedSize {
			return "", true
		}
		return value, isSet
	}

	err := dotenv.ParseWithFormat(strings.NewReader(text), "", to, lookup, dotenv.DotEnv)
	switch {
	case size > maxExpandedSize:
		return fmt.Errorf("the expanded values are larger than the limit of %d MB", maxExpandedSize>>20)
	case err != nil:
		return withoutValues(err, text)
	}
	return nil
}

// syntaxError matches the line number in an error of compose-go, and the beginning of a value without a closing quote.
var syntaxError = regexp.MustCompile(`^failed to read : (line \d+: )(?:unterminated quoted value (.*))?`)

// withoutValues replaces an error of compose-go, which quotes the invalid line with any secret in it.
func withoutValues(err error, text string) error {
	if missing, isMissing := errors.AsType[*template.MissingRequiredError](err); isMissing {
		return missing
	}
	if invalid, isInvalid := errors.AsType[*template.InvalidTemplateError](err); isInvalid {
		return locate(text, invalid.Template, `a value has an invalid "${"; put it in single quotes`)
	}

	switch found := syntaxError.FindStringSubmatch(err.Error()); {
	case found == nil:
		return errors.New("expected NAME=VALUE in each line")
	case found[2] != "": // the error has the line in which the file ends
		return locate(text, found[2], "the value has no closing quote")
	default:
		return errors.New(found[1] + "expected NAME=VALUE")
	}
}

// locate returns a problem with the line of the text that has a value.
func locate(text, value, problem string) error {
	if at := strings.LastIndex(text, value); at >= 0 {
		return fmt.Errorf("line %d: %s", 1+strings.Count(text[:at], "\n"), problem)
	}
	return errors.New(problem)
}

// silenced guards the global logger.
var silenced sync.Mutex

// Silence discards the warnings that compose-go writes to the global logger, such as the one about an unset variable,
// until the result is called.
func Silence() (restore func()) {
	silenced.Lock()
	output := logrus.StandardLogger().Out
	logrus.SetOutput(io.Discard)
	return func() {
		logrus.SetOutput(output)
		silenced.Unlock()
	}
}
