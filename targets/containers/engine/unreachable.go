package engine

import (
	"errors"
	"strings"

	"github.com/capsize-dev/capsize/harness/advice"
)

// Kind is the kind of result of trying a place.
type Kind int

// The kinds, in order of how much they tell about the cause.
const (
	Absent    Kind = iota // there is no socket
	Dead                  // there is a socket or port, but no process listens
	Other                 // described by Try.What
	Hung                  // a process listens, but does not answer
	TooOld                // the engine is too old
	Denied                // the user may not use the socket
	Elsewhere             // the engine runs on another machine

	fine Kind = -1 // the engine can be used
)

// Try is the result of trying one place.
type Try struct {
	Where string // DOCKER_HOST, /var/run/docker.sock
	What  string // the result in a few words
	Kind  Kind
}

// Unreachable is the error if no engine can be used. Its text has several lines: the places that were tried, their
// results, and advice.
type Unreachable struct{ Tried []Try }

// Error returns the text.
func (u *Unreachable) Error() string {
	lead := "  tried  "
	width := 100 - len(lead)
	var lines []string
	for _, t := range u.Tried {
		text := t.Where + " (" + t.What + ")"
		last := len(lines) - 1
		if last < 0 || len(lines[last])+len(" · ")+len(text) > width {
			lines = append(lines, text)
			continue
		}
		lines[last] += " · " + text
	}
	what := "Docker is not reachable.\n" + lead + strings.Join(lines, "\n"+strings.Repeat(" ", len(lead)))
	return advice.Error{Err: errors.New(what), Do: u.remedy()}.Error()
}

// Kind returns the kind of result that tells most about the cause.
func (u *Unreachable) Kind() Kind {
	worst := Absent
	for _, t := range u.Tried {
		worst = max(worst, t.Kind)
	}
	return worst
}

func (u *Unreachable) remedy() string {
	const without = "\n         or test a target that does not need Docker:  capsize run raft"
	switch u.Kind() {
	case Denied:
		return "join the socket's group (sudo usermod -aG docker $USER) and log in again" + without
	case Elsewhere:
		return "run capsize on the Docker host, or in a container that mounts the Docker socket" + without
	case TooOld:
		return "update Docker" + without
	case Hung:
		return "restart Docker, which is not responding" + without
	case Other:
		return "fix the problem listed above" + without
	case Dead:
		return "start Docker, which exited and left its socket behind" + without
	default:
		return "start Docker" + without
	}
}
