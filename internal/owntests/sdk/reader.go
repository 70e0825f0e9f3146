package sdk

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// Reader turns the output of a cluster's nodes into events. It is safe for concurrent use.
type Reader struct {
	report func(harness.Event)

	mu       sync.Mutex
	unread   map[string][]byte // the incomplete message of each node
	reported map[eventKey]bool
	isSetUp  bool
}

type eventKey struct {
	kind       harness.EventKind
	node, text string
}

// NewReader returns a reader that passes its events to report, one at a time.
func NewReader(report func(harness.Event)) *Reader {
	return &Reader{report: report, unread: map[string][]byte{}, reported: map[eventKey]bool{}}
}

// IsSetUp reports whether some node has reported setup_complete.
func (r *Reader) IsSetUp() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.isSetUp
}

// maxMessageBytes is how long an incomplete message may become.
const maxMessageBytes = 16 << 20

// Read handles the next part of a node's output. stack is that of the goroutine that has written it, or "".
//
// The output is a sequence of JSON objects rather than of lines, because tools such as jq spread an object over several lines.
func (r *Reader) Read(node string, text []byte, stack string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	rest := append(r.unread[node], text...)
	for len(bytes.TrimSpace(rest)) > 0 {
		var m message
		decoder := json.NewDecoder(bytes.NewReader(rest))
		err := decoder.Decode(&m)
		if mayContinue(rest, err) && len(rest) <= maxMessageBytes {
			r.unread[node] = rest
			return
		}
		if err == nil {
			err = r.handle(node, m, stack)
		}
		if err != nil {
			rest = r.skip(node, bytes.TrimSpace(rest))
			continue
		}
		rest = rest[decoder.InputOffset():]
	}
	delete(r.unread, node)
}

// mayContinue reports whether an error may mean only that more is to come. After a syntax error, that is the rest of its line, which may
// have the next message.
func mayContinue(text []byte, err error) bool {
	if syntax, isSyntax := errors.AsType[*json.SyntaxError](err); isSyntax {
		return int64(bytes.LastIndexByte(text, '\n')) < syntax.Offset-1
	}
	return errors.Is(err, io.ErrUnexpectedEOF)
}

// skip reports a message that cannot be read, and returns the text from the next one on. That may be on the same line, if a writer was
// interrupted.
func (r *Reader) skip(node string, text []byte) (rest []byte) {
	end := len(text)
	for _, start := range []string{"\n{", `{"antithesis_`} {
		if at := bytes.Index(text[1:end], []byte(start)); at >= 0 {
			end = 1 + at
		}
	}

	const quotedBytes = 200
	r.once(eventKey{kind: record.AssertionsLost, node: node}, harness.Event{
		Kind: record.AssertionsLost, Node: node, Text: "it wrote a message that is incomplete or invalid",
		Log: harness.Excerpt(nodelog.Shorten(string(text[:end]), quotedBytes)),
	})
	return text[end:]
}

// Finish is called when no more output follows. It reports the messages that have remained incomplete.
func (r *Reader) Finish() {
	r.mu.Lock()
	incomplete := r.unread
	r.unread = map[string][]byte{}
	r.mu.Unlock()

	for _, node := range slices.Sorted(maps.Keys(incomplete)) {
		r.mu.Lock()
		rest := r.skip(node, bytes.TrimSpace(incomplete[node]))
		r.mu.Unlock()
		r.Read(node, append(rest, '\n'), "")
	}
}

// Lose records that some of a node's output cannot be read. The reason is a clause.
func (r *Reader) Lose(node, reason string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.once(eventKey{kind: record.AssertionsLost, node: node}, harness.Event{Kind: record.AssertionsLost, Node: node, Text: reason})
}

func (r *Reader) once(key eventKey, e harness.Event) {
	if !r.reported[key] {
		r.reported[key] = true
		r.report(e)
	}
}

// stopFaultsKey is the key of the message that the library's executable writes.
const stopFaultsKey = "capsize_stop_faults"

// message has the objects that capsize understands. The SDKs also write versions, guidance and the program's own events.
type message struct {
	Assertion *assertion `json:"antithesis_assert"`
	Setup     struct {
		Status string `json:"status"`
	} `json:"antithesis_setup"`
	StopFaults *string `json:"capsize_stop_faults"`
}

var errInvalid = errors.New("invalid message")

func (r *Reader) handle(node string, m message, stack string) error {
	switch {
	case m.Assertion != nil:
		return r.handleAssertion(node, m.Assertion, stack)
	case m.Setup.Status == "complete":
		r.isSetUp = true
	case m.StopFaults == nil:
	case *m.StopFaults == pauseArgument:
		r.report(harness.Event{Kind: record.FaultsPaused, Node: node})
	case *m.StopFaults == unpauseArgument:
		r.report(harness.Event{Kind: record.FaultsResumed, Node: node})
	default:
		const longest = 24 * 60 * 60
		seconds, err := strconv.ParseFloat(*m.StopFaults, 64)
		if err != nil || !(seconds >= 0) {
			return errInvalid
		}
		r.report(harness.Event{Kind: record.QuietRequested, Node: node, For: time.Duration(min(seconds, longest) * float64(time.Second))})
	}
	return nil
}

type assertionType string

const (
	always       assertionType = "always"
	sometimes    assertionType = "sometimes"
	reachability assertionType = "reachability" // Reachable has a true condition, and Unreachable a false one
)

type assertion struct {
	Type      assertionType   `json:"assert_type"`
	Message   string          `json:"message"`
	ID        string          `json:"id"`
	Condition *bool           `json:"condition"`
	IsHit     *bool           `json:"hit"` // false if the assertion is only being declared
	MustHit   bool            `json:"must_hit"`
	Details   json.RawMessage `json:"details"`
	Location  struct {
		File     string `json:"file"`
		Line     int    `json:"begin_line"`
		Function string `json:"function"`
	} `json:"location"`
}

// cgoAssertion is what the Go SDK itself asserts if it cannot load the library. capsize reads its file instead.
const cgoAssertion = "Go application under test compiled with CGO enabled"

func (r *Reader) handleAssertion(node string, a *assertion, stack string) error {
	name := strings.Join(strings.Fields(cmp.Or(a.Message, a.ID)), " ")
	isHit := a.IsHit == nil || *a.IsHit
	if name == "" || isHit && a.Condition == nil || !slices.Contains([]assertionType{always, sometimes, reachability}, a.Type) {
		return errInvalid
	}
	inCluster := func(kind harness.EventKind) {
		r.once(eventKey{kind: kind, text: name}, harness.Event{Kind: kind, Node: node, Text: name})
	}

	switch {
	case name == cgoAssertion, !isHit && !a.MustHit:
	case !isHit && a.Type == always:
		inCluster(record.AssertionDeclared)
	case !isHit, a.Type == sometimes && !*a.Condition:
		inCluster(record.MarkerDeclared)
	case !*a.Condition:
		failed := harness.Event{Kind: record.AssertionFailed, Node: node, Text: name, Log: a.describe(name, stack)}
		r.once(eventKey{failed.Kind, node, name}, failed)
	case a.Type == always:
		r.report(harness.Event{Kind: record.AssertionHeld, Node: node, Text: name}) // the run knows which of these are news
	default:
		inCluster(harness.Reached)
	}
	return nil
}

// describe returns the Log of a failure. With a stack, it is the text by which earlier releases identified the failure.
func (a *assertion) describe(name, stack string) string {
	text := "assertion failed: " + name + "\n"
	if at := a.Location; stack == "" && at.File != "" {
		text += strings.TrimSpace(fmt.Sprintf("at %s:%d %s", at.File, at.Line, at.Function)) + "\n"
	}
	var details bytes.Buffer
	if json.Compact(&details, a.Details) == nil && (stack != "" || !slices.Contains([]string{"null", "{}"}, details.String())) {
		text += "details: " + details.String() + "\n"
	}
	return harness.Excerpt(text + stack)
}
