// This file handles lists of environment variables in the form that users write: NAME=VALUE, or just NAME to pass on
// a variable from the current process. A variable that is passed by name may be a secret, so its value must never be recorded.

package envfile

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// NormalizeList returns the variables in the form that is recorded: sorted by name, with only the last entry for each name.
// A NAME stays without its value, and is left out if this process does not have that variable.
func NormalizeList(variables []string) ([]string, error) {
	entries := map[string]string{}
	for _, variable := range variables {
		name, _, hasValue := strings.Cut(variable, "=")
		if name == "" || strings.Contains(variable, "\x00") {
			return nil, fmt.Errorf("invalid environment variable %q: expected NAME=VALUE or NAME", variable)
		}
		if _, isSet := Lookup(name); hasValue || isSet {
			entries[name] = variable
		}
	}

	var all []string
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		all = append(all, entries[name])
	}
	return all, nil
}

// SetAll sets variables in this process, whose nodes inherit them. It returns how to undo that.
func SetAll(variables []string) (undo func(), err error) {
	undo = func() {}
	for _, variable := range variables {
		name, value, hasValue := strings.Cut(variable, "=")
		before, set := os.LookupEnv(name)
		if !hasValue || set && before == value {
			continue
		}
		err = errors.Join(err, os.Setenv(name, value))
		last := undo
		undo = func() {
			if set {
				_ = os.Setenv(name, before)
			} else {
				_ = os.Unsetenv(name)
			}
			last()
		}
	}
	return undo, err
}
