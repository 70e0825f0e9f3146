package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/capsize-dev/capsize/internal/contract/faultname"
)

// Name stands for the faults of a run that has a scenario.
const Name = "scenario"

// The limits of a scenario.
const (
	MaxSteps  = 1000
	maxLength = 10_000 // of a step, in bytes
)

// Kind says what a step does.
type Kind uint8

// The kinds of step. [Forms] describes them.
const (
	Let Kind = iota + 1
	Inject
	Heal
	Operate
	Command
	AwaitEvent
	AwaitLeader
	Wait
	Elect
	Start
	LoadOn
	LoadOff
)

// Step is one line of a scenario.
type Step struct {
	Text string
	Kind Kind
	// Name is the name that Let gives, the fault of Inject and Heal, the operation, the command, or the event.
	Name      string
	Arguments string // of an operation
	Nodes     string // a selector: see [Cast.Select]
	// Duration is the length of Wait or of a fault, or the delay after an event. A fault without one awaits a heal.
	Duration time.Duration
	Expected Pattern
	// Within is how long a call is repeated before a mismatch counts.
	Within     time.Duration
	Negated    bool // AwaitLeader waits for a leader that is not among Nodes; without Nodes, for a change
	Repeats    bool // the operation or the command is repeated until it succeeds and matches
	Background bool
}

// Error is the mistake in one step.
type Error struct {
	Index int // from 0
	Text  string
	Err   error
}

func (e Error) Error() string { return fmt.Sprintf("step %d (%s): %v", e.Index+1, e.Text, e.Err) }

func (e Error) Unwrap() error { return e.Err }

// Parse reads the steps. It checks only their syntax, and returns an [Error].
func Parse(lines []string) ([]Step, error) {
	steps := make([]Step, len(lines))
	for i, line := range lines {
		var err error
		switch line = strings.TrimSpace(line); {
		case i == MaxSteps:
			err = fmt.Errorf("a scenario can have at most %d steps", MaxSteps)
		case len(line) > maxLength:
			line, err = line[:20]+"…", fmt.Errorf("a step can have at most %d bytes", maxLength)
		default:
			steps[i], err = parseStep(line)
		}
		if err != nil {
			return nil, Error{i, line, err}
		}
	}
	return steps, nil
}

var (
	letForm       = regexp.MustCompile(`^let +(\S+?) *= *(\S+)$`)
	commandForm   = regexp.MustCompile(`(?s)^in +(\S+?): +(.+)$`)
	operationForm = regexp.MustCompile(`^(\S+)(?: +(.*?))? +on +(\S+)$`)
	leaderForm    = regexp.MustCompile(`^(?:leader is( not)? (\S+)|(\S+) leads|leader changes)$`)
	delayForm     = regexp.MustCompile(`^(\d\S*) (after|before) (.+)$`)
	withinForm    = regexp.MustCompile(`(?s)^(.* -> .*) within (\d\S*)$`)
	nameForm      = regexp.MustCompile(`^[a-zA-Z][a-zA-Z0-9_]*$`)
)

func parseStep(line string) (s Step, err error) {
	text, isBackground := strings.CutSuffix(line, " in the background")
	condition, isUntil := strings.CutPrefix(text, "until ")
	if isUntil {
		s, err = parseCondition(strings.TrimSpace(condition))
	} else {
		s, err = parseAction(text)
	}
	s.Text, s.Background = line, isBackground

	canOverlap := s.Kind == Operate || s.Kind == Command || s.Kind == Inject && s.Duration > 0
	switch {
	case err != nil:
	case s.Kind != Command && strings.ContainsFunc(line, unicode.IsControl):
		err = errors.New("a step must be one line")
	case s.Within > 0 && (s.Repeats || !s.Expected.IsSet()):
		err = errors.New(`"within" follows a pattern in a step without "until", as in "read x on n2 -> 1 within 5s"`)
	case isBackground && !canOverlap:
		err = errors.New(`only an operation, a command or a fault with "for" can run in the background`)
	}
	return s, err
}

func parseAction(text string) (s Step, err error) {
	words := strings.Fields(text)
	if len(words) == 0 {
		return s, errors.New("the step is empty")
	}
	if s, isCall, err := parseCall(text); isCall {
		return s, err
	}

	rest := strings.Join(words[1:], " ")
	switch verb := words[0]; {
	case verb == "let":
		return parseLet(text)
	case verb == "heal" && len(words) <= 2:
		return Step{Kind: Heal, Name: rest}, nil
	case verb == "wait":
		length, err := parseDuration(rest)
		return Step{Kind: Wait, Duration: length}, err
	case verb == "elect" && len(words) == 2:
		return Step{Kind: Elect, Nodes: rest}, nil
	case verb == "start" && len(words) == 2:
		return Step{Kind: Start, Nodes: rest}, nil
	case verb == "load" && rest == "on":
		return Step{Kind: LoadOn}, nil
	case verb == "load" && rest == "off":
		return Step{Kind: LoadOff}, nil
	case formOf(verb) != "":
		return s, fmt.Errorf("expected %s", formOf(verb))
	case len(words) == 1:
		return Step{Kind: Inject, Name: verb}, nil
	case len(words) == 3 && words[1] == "for":
		length, err := parseDuration(words[2])
		return Step{Kind: Inject, Name: verb, Duration: length}, err
	case len(words) == 2:
		return s, fmt.Errorf("write a fault as %s:%s, or an operation as %[1]s %[2]s on NODE", verb, rest)
	}
	return s, errors.New(`an operation ends with its node, as in "write x 1 on n2", and a fault is one word, ` +
		`as in "kill:n2 for 3s"`)
}

func parseLet(text string) (Step, error) {
	parts := letForm.FindStringSubmatch(text)
	switch {
	case parts == nil:
		return Step{}, fmt.Errorf("expected %s", formOf("let"))
	case !nameForm.MatchString(parts[1]):
		return Step{}, errors.New("a name must begin with a letter, and have only letters, digits and _")
	case slices.Contains(slices.Concat(selectorWords, faultname.Selectors(), faultname.Shapes()), parts[1]):
		return Step{}, fmt.Errorf("%s is a selector, so choose another name", parts[1])
	}
	return Step{Kind: Let, Name: parts[1], Nodes: parts[2]}, nil
}

// parseCall reads an operation or a command, with its expectation.
func parseCall(text string) (s Step, isCall bool, err error) {
	if parts := withinForm.FindStringSubmatch(text); parts != nil {
		if s.Within, err = parseDuration(parts[2]); err != nil {
			return s, true, err
		}
		text = parts[1]
	}
	text, s.Expected, err = cutPattern(text)
	if parts := commandForm.FindStringSubmatch(text); parts != nil {
		s.Kind, s.Nodes, s.Name = Command, parts[1], parts[2]
	} else if parts := operationForm.FindStringSubmatch(text); parts != nil {
		s.Kind, s.Name, s.Arguments, s.Nodes = Operate, parts[1], parts[2], parts[3]
		err = cmp.Or(err, s.Expected.checkForOperation())
	}
	return s, s.Kind != 0, err
}

func parseCondition(text string) (s Step, err error) {
	if parts := delayForm.FindStringSubmatch(text); parts != nil {
		if parts[2] == "before" {
			return s, errors.New(`a step cannot come before an event; only a schedule can use "before"`)
		}
		if s.Duration, err = time.ParseDuration(parts[1]); err != nil {
			return s, fmt.Errorf("invalid delay %q: expected a duration such as 300ms", parts[1])
		}
		text = parts[3]
	}

	if parts := leaderForm.FindStringSubmatch(text); parts != nil {
		s.Kind, s.Nodes = AwaitLeader, parts[2]+parts[3]
		s.Negated = parts[1] != "" || s.Nodes == ""
		return s, nil
	}
	who, what, _ := strings.Cut(text, " ")
	if verb, _, _ := strings.Cut(what, " "); slices.Contains(eventVerbs, verb) && who != "in" {
		s.Kind, s.Nodes, s.Name = AwaitEvent, who, what
		return s, nil
	}

	call, isCall, err := parseCall(text)
	if !isCall {
		return s, errors.New(`expected a condition such as "leader is not old", "n2 logs snapshot", ` +
			`"read x on n2 -> 1" or "in n2: COMMAND"`)
	}
	call.Repeats, call.Duration = true, s.Duration
	return call, err
}

func parseDuration(text string) (time.Duration, error) {
	length, err := time.ParseDuration(text)
	if err != nil || length <= 0 {
		return 0, fmt.Errorf("invalid duration %q: expected a positive duration such as 3s", text)
	}
	return length, nil
}

// Commands returns the commands of some steps, with a node in the place of each name. Invalid steps have none.
func Commands(lines []string) (commands []string) {
	steps, _ := Parse(lines)
	cast := Cast{names: map[string][]string{}}
	for _, s := range steps {
		switch s.Kind {
		case Let:
			cast.names[s.Name] = []string{"n1"}
		case Command:
			commands = append(commands, cast.InCommand(s.Name))
		default:
		}
	}
	return commands
}
