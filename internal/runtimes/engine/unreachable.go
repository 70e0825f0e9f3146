package engine

import (
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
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
func (u *Unreachable) Error() string { return u.Parts().String() }

// Parts is like [advice.Error.Parts].
func (u *Unreachable) Parts() remedy.Text {
	const tried remedy.Label = "tried"
	var lines []string
	for _, t := range u.Tried {
		lines = append(lines, t.Where+" ("+t.What+")")
	}
	what := remedy.Errorf("Docker is not reachable.%s", tried.Line(remedy.Plain(strings.Join(lines, remedy.NextLine))))
	return advice.Error{Err: what}.
		Tryf("%s"+remedy.NextLine+"or test a target that does not need Docker:  %s", u.remedy(), cmdline.New("run", "raft")).Parts()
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
	switch u.Kind() {
	case Denied:
		return "join the socket's group (sudo usermod -aG docker $USER) and log in again"
	case Elsewhere:
		return "run capsize on the Docker host, or in a container that mounts the Docker socket"
	case TooOld:
		return "update Docker"
	case Hung:
		return "restart Docker, which is not responding"
	case Other:
		return "fix the problem listed above"
	case Dead:
		return "start Docker, which exited and left its socket behind"
	default:
		return "start Docker"
	}
}
