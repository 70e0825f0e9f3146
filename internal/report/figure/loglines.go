package figure

import (
	"cmp"
	"encoding/json"
	"regexp"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// MaxLog is how many bytes at the end of each log a report considers.
const MaxLog = nodelog.Kept / 2

// LogLine is a line that a node wrote.
type LogLine struct {
	// Text lacks colours, and a timestamp at its beginning.
	Text string
	// At is the time of the run at which the line arrived. Runs without arrivals have the timestamp of the line, or of a line above.
	At      time.Duration
	HasTime bool
}

// LogLines returns the lines of a node's logs, one log after the other.
func LogLines(in Input, node string) (lines []LogLine) {
	transcript := nodelog.Transcript{Text: in.Logs[node], Arrivals: in.LogArrivals[node]}
	origin := logOrigin(in, transcript.Text)
	var line LogLine
	for raw, arrival := range transcript.Lines() {
		stamped, rest, hasStamp := stampOf(nodelog.WithoutColors(string(raw)), origin)
		line.Text = strings.TrimRight(rest, " \t\r\n")
		if hasStamp {
			line.Text = strings.TrimSpace(rest)
		}

		switch {
		case !arrival.IsZero():
			line.At = arrival.Sub(originOf(in))
			line.HasTime = true
		case hasStamp:
			line.At = stamped.Sub(origin)
			line.HasTime = true
		}
		lines = append(lines, line)
	}
	return lines
}

// variablePart matches what differs between the repetitions of a log message: times, ports and IDs. It also matches HTTP statuses.
var variablePart = regexp.MustCompile(`[[:xdigit:]]*[[:digit:]][[:xdigit:].:-]*`)

// ErrorStatus matches the status of a failed request in an access log, which must not pass for a repetition of a successful one.
var ErrorStatus = regexp.MustCompile(`[ :=](429|50[0-4])([ ,}]|$)`)

// Statement returns what the repetitions of a line have in common.
func (l LogLine) Statement() string {
	text := l.Text[:min(len(l.Text), layout.MaxLineLength)]
	return variablePart.ReplaceAllString(text, "") + ErrorStatus.FindString(text)
}

// IsContinuation reports whether a line is empty or indented, as those of a stack trace are.
func (l LogLine) IsContinuation() bool { return l.Text == "" || l.Text[0] == ' ' || l.Text[0] == '\t' }

// Message returns the part of a line that people read: the message of a JSON line, or what follows the time.
func (l LogLine) Message() string {
	line := l.Text
	var structured struct{ Msg, Message, Error string }
	if strings.HasPrefix(line, "{") && json.Unmarshal([]byte(line), &structured) == nil && structured.Msg+structured.Message != "" {
		return strings.TrimSuffix(structured.Msg+structured.Message+": "+structured.Error, ": ")
	}
	if at := stamp.FindStringIndex(line[:min(len(line), 80)]); at != nil {
		line = line[at[1]:]
	}
	return strings.Join(strings.Fields(line), " ")
}

// stamp finds a date with a time, as hclog, slog, etcd, PostgreSQL, MariaDB, Redis and Go's log write it.
var stamp = regexp.MustCompile(`(\d{4}[-/]\d\d[-/]\d\d|\d\d [A-Z][a-z]{2} \d{4})[T ] ?(\d?\d:\d\d:\d\d(?:[.,]\d{1,9})?)(?: ?(Z|UTC|[+-]\d\d:?\d\d))?`)

// originOf returns the wall-clock time of time 0 of the history.
func originOf(in Input) time.Time {
	if in.Info.Origin.IsZero() {
		return in.Info.Started
	}
	return in.Info.Origin
}

// logOrigin returns time 0 of the history on the clock that wrote a log. The clock of a simulated server is a whole number of days
// ahead of the history's, unless a short-lived certificate determined its date; the lines of such a log get the wrong time of day.
func logOrigin(in Input, log []byte) time.Time {
	origin := originOf(in)
	if in.Info.Runtime != harness.VirtualRuntime {
		return origin
	}
	for line := range strings.Lines(string(log)) {
		if at, _, ok := stampOf(line, origin); ok {
			return origin.Add(at.Sub(origin).Round(24 * time.Hour))
		}
	}
	return origin
}

// stampOf returns the time near the beginning of a line, and the line without it if it begins with it. Without a time zone, it
// is taken to be in the zone of origin.
func stampOf(line string, origin time.Time) (at time.Time, rest string, ok bool) {
	m := stamp.FindStringSubmatch(line[:min(len(line), 80)])
	if m == nil {
		return at, line, false
	}
	layout := time.DateTime
	if strings.Contains(m[1], " ") {
		layout = "02 Jan 2006 " + time.TimeOnly
	}
	zone := cmp.Or(strings.ReplaceAll(strings.Replace(m[3], "UTC", "Z", 1), ":", ""), origin.Format("Z0700"))
	at, err := time.Parse(layout+"Z0700", strings.ReplaceAll(m[1], "/", "-")+" "+m[2]+zone)
	return at, strings.TrimPrefix(line, m[0]), err == nil
}
