package linearizable

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

// counts says how many operations of a history could have been wrong in some way.
type counts struct{ reads, acknowledged, unanswered, failed, replaced, refused, deleted int }

func (p *partition) count() (c counts) {
	var op Operation
	for i := range p.pairs {
		p.spec.fill(&op, p.ops[i], &p.pairs[i])
		switch {
		case op.Mismatch:
			c.refused++
		case op.op.ReadOnly:
			if !op.Pending && !op.Failed {
				c.reads++
			}
		case op.op.Kind == Dequeue || op.op.Kind == DequeueAny: // which is no write that could be lost
		case op.Failed:
			c.failed++
		case op.Pending:
			c.unanswered++
		default:
			switch c.acknowledged++; op.op.Kind {
			case CAS:
				c.replaced++
			case Delete:
				c.deleted++
			}
		}
	}
	return c
}

// summaries say what operations did wrong, and how many could have.
var summaries = map[string]struct {
	noun    string
	passive bool // said follows "was" or "were"
	said    string
	of      func(counts) int
}{
	StaleRead:        {"read", true, "stale", counts.read},
	DirtyRead:        {"read", false, "returned an indeterminate write that was rolled back", counts.read},
	PhantomRead:      {"read", false, "returned a value that was never written", counts.read},
	FutureRead:       {"read", false, "returned a value before it was written", counts.read},
	MissedOwnWrite:   {"read", false, "missed the process's own earlier write", counts.read},
	NonMonotonicRead: {"read", false, "returned a value older than one the same process had already read", counts.read},
	LostWrite:        {"acknowledged write", true, "lost", func(c counts) int { return c.acknowledged }},
	LostDelete:       {"acknowledged delete", true, "undone", func(c counts) int { return c.deleted }},
	Duplicate:        {"write", false, "took effect twice", func(c counts) int { return c.acknowledged + c.unanswered }},
	VanishedWrite:    {"indeterminate write", true, "read and then lost", func(c counts) int { return c.unanswered }},
	AbortedRead:      {"failed write", false, "took effect", func(c counts) int { return c.failed }},
	LostUpdate:       {"successful compare-and-set", false, "overwrote a newer value", func(c counts) int { return c.replaced }},
	SpuriousFailure:  {"failed compare-and-set", false, "should have succeeded", func(c counts) int { return c.refused }},
}

func (c counts) read() int { return c.reads }

// summarize says how many operations were wrong in each way.
func (r *run) summarize() {
	c := r.keys.count()
	for i := range r.found {
		a := &r.found[i]
		count, least := prose.Number(a.Count), ""
		if a.AtLeast {
			least = "at least "
		}
		s, counted := summaries[a.Name]
		if counted && s.of(c) >= a.Count {
			a.Of = s.of(c)
			if a.Count == a.Of {
				least = ""
			}
			said := s.said
			if s.passive && a.Count == 1 {
				said = "was " + said
			} else if s.passive {
				said = "were " + said
			}
			a.Summary = fmt.Sprintf("%s%s of %s %s", least, count, prose.Counted(a.Of, s.noun), said)
		} else if a.Summary = meaning(a.Name); a.Count > 1 {
			a.Summary += fmt.Sprintf(" (shown by %s%s %s)", least, count, r.keys.pluralNoun(a.Wrong))
		}
		if a.Staleness >= time.Microsecond {
			a.Summary += ", by up to " + prose.HowLong(a.Staleness)
		}
	}
}

// pluralNoun says what the operations with some indexes, in increasing order, are. A finding counts the operations that show an
// anomaly, which is not how often it happened: many reads can miss the same increment.
func (p *partition) pluralNoun(indexes []int) string {
	for i := range p.pairs {
		if _, counted := slices.BinarySearch(indexes, p.pairs[i].Index); counted && !p.spec.ops[p.ops[i]].ReadOnly {
			return "operations"
		}
	}
	return "reads"
}

// meaning says what a name of [Vocabulary] means. A datatype may have others.
func meaning(name string) string {
	if at := clarity(name); at < len(Vocabulary()) {
		return Vocabulary()[at].Means
	}
	return name
}
