package figure

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// stamp finds a date with a time, as hclog, slog, etcd, PostgreSQL, MariaDB, Redis and Go's log write it.
var stamp = regexp.MustCompile(`(\d{4}[-/]\d\d[-/]\d\d|\d\d [A-Z][a-z]{2} \d{4})[T ] ?(\d?\d:\d\d:\d\d(?:[.,]\d{1,9})?)(?: ?(Z|UTC|[+-]\d\d:?\d\d))?`)

// originOf returns the wall-clock time of time 0 of the history.
func originOf(in Input) time.Time {
	if in.Info.Origin.IsZero() {
		return in.Info.Started
	}
	return in.Info.Origin
}

// LogOrigin returns time 0 of the history on the clock that wrote a log. The clock of a simulated server is a whole number of days
// ahead of the history's, unless a short-lived certificate determined its date; the lines of such a log get the wrong time of day.
func LogOrigin(in Input, log []byte) time.Time {
	origin := originOf(in)
	if in.Info.Runtime != harness.VirtualRuntime {
		return origin
	}
	for line := range strings.Lines(string(log)) {
		if at, _, ok := StampOf(line, origin); ok {
			return origin.Add(at.Sub(origin).Round(24 * time.Hour))
		}
	}
	return origin
}

// StampOf returns the time near the beginning of a line, and the line without it if it begins with it. Without a time zone, it
// is taken to be in the zone of origin.
func StampOf(line string, origin time.Time) (at time.Time, rest string, ok bool) {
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
