package faultname

import (
	"fmt"
	"regexp"
)

var commandPattern = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,39}$`)

// ParseCommand returns the name of an admin command as it appears in a fault, which may be [Any].
func ParseCommand(name string) (string, error) {
	if !commandPattern.MatchString(name) {
		return "", fmt.Errorf("invalid command name %q: must start with a lowercase letter and have up to 40 lowercase letters, digits, "+
			"dashes or underscores", name)
	}
	return name, nil
}

// CheckCommand returns an error if a plan cannot declare a command with this name.
func CheckCommand(name string) error {
	if name == Any {
		return fmt.Errorf("invalid command name %q: in a fault, it stands for a command that is chosen from the seed", name)
	}
	_, err := ParseCommand(name)
	return err
}
