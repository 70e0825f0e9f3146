package template

import (
	"regexp"
	"strings"
)

// SetupCommand is a step of the plan's "formed" that runs in a service of a Compose project.
type SetupCommand struct {
	Service string
	Script  string
	// Position is the number of requests before it.
	Position int
}

// SetupBeforeStart is the advice for a service that does not keep running until its [SetupCommand] has run.
const SetupBeforeStart = `a command of "formed" needs a running service; if the service cannot start without it, ` +
	`move it to "pre_start" in the Compose file`

// commandStart matches the first line of a command. No line of a shell script begins with the keyword "in".
var commandStart = regexp.MustCompile(`^\s*in\s+([\w.-]+):(?:\s|$)`)

// CutCommands separates the commands of the plan's "formed" from its requests. A command continues until the next step. A script, which
// begins with neither, is returned as it is.
func CutCommands(formed string, speaks Protocol) (rest string, commands []SetupCommand) {
	if !commandStart.MatchString(formed) && !IsSetup(formed, speaks) {
		return formed, nil
	}

	requests := 0
	isInCommand := false
	for line := range strings.Lines(formed) {
		start := commandStart.FindStringSubmatch(line)
		switch {
		case start != nil:
			commands = append(commands, SetupCommand{Service: start[1], Script: line[len(start[0]):], Position: requests})
			isInCommand = true
		case httpSetupLine.MatchString(line), speaks == Redis && redisSetupStart.MatchString(line):
			requests++
			isInCommand = false
			rest += line
		case isInCommand:
			commands[len(commands)-1].Script += line
		default:
			rest += line
		}
	}

	for i := range commands {
		commands[i].Script = strings.TrimSpace(commands[i].Script)
	}
	return rest, commands
}
