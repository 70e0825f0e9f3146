package nights

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/judge/cause"
)

// Row is a target under each of the faults.
type Row struct {
	Target  string    `json:"target"`
	Virtual bool      `json:"virtual,omitempty"` // in virtual time
	Cells   [][]Tally `json:"cells"`             // for each of the columns and each of the nights
}

// Tally counts the runs of a night.
type Tally struct {
	Passed    int `json:"passed"`
	New       int `json:"new"`
	Known     int `json:"known"`
	NoVerdict int `json:"no_verdict"`
	// Unexcused counts those of NoVerdict that were not merely too weak.
	Unexcused int `json:"unexcused,omitempty"`
	// Accepted counts those of Known that have only accepted failures.
	Accepted int `json:"accepted,omitempty"`
	// Allowed counts those of Passed that had an anomaly which violates no promise, and LostData those of them that lost writes.
	Allowed  int `json:"allowed,omitempty"`
	LostData int `json:"lost_data,omitempty"`
}

// matrix tallies the last nights of each target under each of the faults of this night.
func (n *Night) matrix(runs []Run) {
	news := map[string]int{} // by faults
	for _, f := range n.New {
		for _, faults := range f.Under.List() {
			news[faults]++
		}
	}
	outcomes := n.byKey()
	type place struct {
		target  string
		virtual bool
		faults  string
	}
	tallies := map[place]map[string]*Tally{} // by night
	firstNights := map[outcomeKey]string{}
	for _, r := range runs {
		if r.Bug != "" || r.Refused {
			continue
		}
		at := place{r.Target, r.Virtual, r.Faults}
		if tallies[at] == nil {
			tallies[at] = map[string]*Tally{}
		}
		if tallies[at][r.Night] == nil {
			tallies[at][r.Night] = &Tally{}
		}
		standing := n.standingOf(&r, outcomes)
		if n.wasFirstSeen(&r, firstNights) && r.Night != n.Name {
			standing = unexpected
		}
		tallies[at][r.Night].add(r, standing)
		if len(n.Nights) == 0 || n.Nights[len(n.Nights)-1] != r.Night {
			n.Nights = append(n.Nights, r.Night)
		}
	}
	n.Nights = appendNew(n.Nights, n.Name)
	n.Nights = n.Nights[max(len(n.Nights)-maxNights, 0):]
	left := map[place]bool{}
	for _, c := range n.NotReached {
		if at := (place{c.Target, c.Virtual, c.Faults}); c.Bug == "" {
			left[at] = true
			if tallies[at] == nil {
				tallies[at] = map[string]*Tally{}
			}
		}
	}
	for at, nights := range tallies {
		if nights[n.Name] != nil || left[at] {
			n.Columns = appendNew(n.Columns, at.faults)
			if !slices.ContainsFunc(n.Rows, func(r Row) bool { return r.Target == at.target && r.Virtual == at.virtual }) {
				n.Rows = append(n.Rows, Row{Target: at.target, Virtual: at.virtual})
			}
		}
	}
	slices.SortFunc(n.Columns, func(a, b string) int { return cmp.Or(news[b]-news[a], strings.Compare(a, b)) })
	slices.SortFunc(n.Rows, func(a, b Row) int {
		return cmp.Or(strings.Compare(a.Target, b.Target), map[bool]int{true: 1, false: -1}[a.Virtual])
	})
	for i := range n.Rows {
		row := &n.Rows[i]
		for _, faults := range n.Columns {
			cells := make([]Tally, len(n.Nights))
			for i, night := range n.Nights {
				if t := tallies[place{row.Target, row.Virtual, faults}][night]; t != nil {
					cells[i] = *t
				}
			}
			row.Cells = append(row.Cells, cells)
		}
	}
}

// wasFirstSeen reports whether a run has a failure that no earlier night had listed, and that no plan accepts. It must
// see all runs in the order of their nights, and notes the first night of each outcome.
func (n *Night) wasFirstSeen(r *Run, firstNights map[outcomeKey]string) (isFirst bool) {
	if !r.Failed() {
		return false
	}
	for _, o := range r.Observations() {
		key := outcomeKey{r.Target, o.Identity}
		firstNights[key] = cmp.Or(firstNights[key], r.Night)
		_, isAccepted := n.Accepted[r.Target].entryFor(r, o)
		isFirst = isFirst || firstNights[key] == r.Night && !o.isSymptom() && !isAccepted
	}
	return isFirst
}

func (t *Tally) add(r Run, s standing) {
	switch {
	case r.NoVerdict():
		t.NoVerdict += r.count()
		if !cause.Cause(r.weighedCause()).IsWeak() {
			t.Unexcused += r.count()
		}
	case !r.Failed():
		t.Passed += r.count()
		if r.Verdict == harness.Allowed {
			t.Allowed += r.count()
		}
		if r.hasAllowedLoss() {
			t.LostData += r.count()
		}
	case s == unexpected:
		t.New++
	default:
		t.Known++
		if s == accepted {
			t.Accepted++
		}
	}
}

// All returns how many runs there were.
func (t Tally) All() int { return t.Passed + t.New + t.Known + t.NoVerdict }

func appendNew(names []string, name string) []string {
	if slices.Contains(names, name) {
		return names
	}
	return append(names, name)
}

// Outcome is the runs of a target in one night that ended in the same way. Those that passed are not told apart by their faults.
type Outcome struct {
	Target  string           `json:"target"`
	Faults  string           `json:"faults,omitempty"`
	Verdict harness.Validity `json:"verdict"`
	Anomaly string           `json:"anomaly,omitempty"`
	Runs    int              `json:"runs"`
	Command string           `json:"command,omitempty"` // of one of them
	Folders []string         `json:"folders,omitempty"` // of those that were kept
}

func (n *Night) outcomes(runs []Run) {
	n.Outcomes = make([][]Outcome, len(n.Nights))
	for _, r := range runs {
		night := slices.Index(n.Nights, r.Night)
		if night < 0 || r.Bug != "" || r.Refused {
			continue
		}
		if r.Verdict == harness.Valid || r.Verdict == harness.Allowed {
			r.Faults = ""
		}
		if !r.Failed() { // Shorten forgets it
			r.Failure = Fingerprint{}
		}
		all := n.Outcomes[night]
		i := slices.IndexFunc(all, func(o Outcome) bool {
			return o.Target == r.Target && o.Faults == r.Faults && o.Verdict == r.Verdict && o.Anomaly == r.Failure.Anomaly
		})
		if i < 0 {
			i, all = len(all), append(all, Outcome{Target: r.Target, Faults: r.Faults, Verdict: r.Verdict, Anomaly: r.Failure.Anomaly, Command: r.Command})
		}
		if all[i].Runs += r.count(); r.Folder != "" {
			all[i].Folders = append(all[i].Folders, r.Folder)
		}
		n.Outcomes[night] = all
	}
	for _, all := range n.Outcomes {
		slices.SortFunc(all, func(a, b Outcome) int {
			return cmp.Or(cmp.Compare(a.Target, b.Target), cmp.Compare(b.Anomaly, a.Anomaly),
				cmp.Compare(b.Faults, a.Faults), cmp.Compare(a.Verdict, b.Verdict))
		})
	}
}
