package workloads

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

const subkeysName = "subkeys"

// subkeys is the model of Jepsen's workload sequential. A write of the key 7 inserts the rows "7_0", "7_1" and so on, each in a
// transaction of its own. A read of 7 looks for them in the reverse order, and returns [7 rows], with nil for a row that it did not
// find. Having found a row, it must find all that were inserted before.
//
// That is necessary for sequential consistency but not sufficient, so the checker claims no guarantee.
func subkeys() checkers.Model {
	checker := declaredChecker{harness.CheckerFunc(subkeysName, "", checkSubkeys), history.Accesses{write: history.Writes, read: history.Reads}}
	return checkers.Model{
		Name:      subkeysName,
		Doc:       "Jepsen's sequential workload; write inserts a key's rows in order, and read returns [key rows], the last row first",
		Functions: []string{read, write},
		Accepts:   acceptSubkeys,
		Checker:   func(harness.Budget) harness.Checker { return checker },
		Unchecked: func(history.History) []string {
			return []string{"not checked: whether reads were stale, and the order between different keys"}
		},
	}
}

// subkeyRead is a successful read with its rows, the last one first.
type subkeyRead struct {
	*history.Pair
	rows []any
}

// subkeyHistory is a history of the model subkeys.
type subkeyHistory struct {
	writes map[any]*history.Pair // the first of each key, with any outcome: a failed write may have inserted some rows
	reads  []subkeyRead
}

func acceptSubkeys(h history.History) error {
	parsed, err := parseSubkeys(h)
	if err != nil {
		return err
	}

	// A list beside a key could be anything, so some read must show the names of the rows, unless none found any.
	foundAny := func(r subkeyRead) bool { return r.firstFound() >= 0 }
	showsName := func(r subkeyRead) bool {
		return foundAny(r) && r.rows[r.firstFound()] == any(r.rowName(r.firstFound()))
	}
	isUnnamed := slices.ContainsFunc(parsed.reads, foundAny) && !slices.ContainsFunc(parsed.reads, showsName)
	if len(parsed.writes) == 0 || len(parsed.reads) == 0 || isUnnamed {
		return errors.New(`model subkeys needs writes, and reads that return [key rows], with rows such as "7_0"`)
	}
	return nil
}

func parseSubkeys(h history.History) (subkeyHistory, error) {
	var parsed subkeyHistory
	for i := range h.Pairs {
		p := &h.Pairs[i]
		if err := parsed.add(p); err != nil {
			return parsed, fmt.Errorf("operation %d (%s) is not valid for model subkeys: %w", p.Index, p.F, err)
		}
	}
	return parsed, nil
}

func (s *subkeyHistory) add(p *history.Pair) error {
	switch {
	case p.F != read && p.F != write:
		return errors.New("the function must be read or write")
	case p.F == write:
		return s.addWrite(p)
	case p.Outcome != history.OK:
		return nil
	}

	key, result, _ := history.Two(p.Output)
	rows, _ := history.Elements(result)
	switch {
	case len(rows) == 0 || key == nil:
		return fmt.Errorf("expected [key rows] as the result, got %s", linearizable.Spell(p.Output))
	case p.Input != nil && !linearizable.Same(p.Input, key):
		return fmt.Errorf("it requested the key %s, but returned the key %s", linearizable.Spell(p.Input), linearizable.Spell(key))
	case len(s.reads) > 0 && len(rows) != len(s.reads[0].rows):
		return fmt.Errorf("it returned %s, but operation %d returned %d", prose.Counted(len(rows), "row"), s.reads[0].Index,
			len(s.reads[0].rows))
	}
	s.reads = append(s.reads, subkeyRead{p, rows})
	return nil
}

func (s *subkeyHistory) addWrite(p *history.Pair) error {
	if p.Input == nil || history.IsList(p.Input) {
		return errors.New("its value must be a key")
	}
	if s.writes == nil {
		s.writes = map[any]*history.Pair{}
	}
	if s.writes[p.Input] == nil {
		s.writes[p.Input] = p
	}
	return nil
}

func (r subkeyRead) key() any {
	key, _, _ := history.Two(r.Output)
	return key
}

// rowName returns the row that belongs at a position of the result.
func (r subkeyRead) rowName(at int) string { return fmt.Sprintf("%v_%d", r.key(), len(r.rows)-1-at) }

// firstFound returns the position of the last inserted row that the read found, or -1.
func (r subkeyRead) firstFound() int {
	return slices.IndexFunc(r.rows, func(row any) bool { return row != nil })
}

// misnamed returns the position of a row that does not belong there, or -1.
func (r subkeyRead) misnamed() int {
	for at, row := range r.rows {
		if row != nil && row != any(r.rowName(at)) {
			return at
		}
	}
	return -1
}

// phantom describes a row that the read returned although no write can have inserted it, or returns "".
func (r subkeyRead) phantom(write *history.Pair) string {
	if at := r.misnamed(); at >= 0 {
		return fmt.Sprintf("returned %s instead of the row %q", linearizable.Spell(r.rows[at]), r.rowName(at))
	}
	if write == nil || r.End < write.Index {
		return fmt.Sprintf("found the row %q before any client had written that key", r.rowName(r.firstFound()))
	}
	return ""
}

// hole describes a row that the read missed after it had found a later one, or returns "".
func (r subkeyRead) hole() string {
	found := r.firstFound()
	missed := slices.Index(r.rows[found:], nil)
	if missed < 0 {
		return ""
	}
	return fmt.Sprintf("found the row %q, but then missed the row %q, which had been inserted before it",
		r.rowName(found), r.rowName(found+missed))
}

func checkSubkeys(_ context.Context, h history.History) (harness.Verdict, error) {
	parsed, err := parseSubkeys(h)
	if err != nil {
		return harness.Verdict{}, err
	}

	holes := harness.Anomaly{Name: "missing earlier row", Summary: "found a row but missed an earlier one"}
	phantoms := harness.Anomaly{Name: "phantom row", Summary: "returned a row that no client had inserted"}
	telling := 0 // reads that found a row with a predecessor
	for _, r := range parsed.reads {
		found := r.firstFound()
		if found < 0 {
			continue
		}
		if found < len(r.rows)-1 {
			telling++
		}
		write := parsed.writes[history.Identity(r.key())]
		if problem := r.phantom(write); problem != "" {
			addWrongRead(&phantoms, r, write, problem)
		} else if problem := r.hole(); problem != "" {
			addWrongRead(&holes, r, write, problem)
		}
	}

	v := harness.Verdict{Ops: len(h.Pairs), Keys: len(parsed.writes), Stats: map[string]any{"model": subkeysName}}
	v.Ledger = subkeyLedger(h)
	v.Phrases = map[string]harness.Phrase{read: {Text: "returned {output}"}, write: {Text: "inserted the rows of the key {input}"}}
	for _, a := range []harness.Anomaly{holes, phantoms} {
		if a.Count > 0 {
			a.Of = len(parsed.reads)
			a.Summary = fmt.Sprintf("%s of %s %s", prose.Number(a.Count), prose.Counted(a.Of, "read"), a.Summary)
			v.Anomalies = append(v.Anomalies, a)
		}
	}

	switch {
	case len(v.Anomalies) > 0:
		v.Validity = harness.Invalid
		v.Reason = v.Anomalies[0].Summary
	case telling == 0:
		v.Reason = "no read found more than the first row of its key, so none could have missed an earlier row"
	default:
		v.Validity = harness.Valid
		v.Reason = fmt.Sprintf("every read that found a row also found all earlier rows (%s)", prose.Counted(len(parsed.reads), "read"))
	}
	return v, nil
}

func subkeyLedger(h history.History) *harness.Ledger {
	ledger := harness.NewLedger(h)
	for i := range h.Pairs {
		switch p := &h.Pairs[i]; {
		case p.Outcome != history.OK:
			ledger.Skip(i, "no operation of the model subkeys has a condition that can fail")
		case p.F == write:
			ledger.UseOutcome(i)
		default:
			ledger.Use(i)
		}
	}
	return ledger
}

// addWrongRead counts a read in an anomaly. The first one is the example. write may be nil.
func addWrongRead(a *harness.Anomaly, r subkeyRead, write *history.Pair, problem string) {
	witness := []history.Pair{*r.Pair}
	if write != nil {
		witness = append(witness, *write)
	}
	slices.SortFunc(witness, func(p, q history.Pair) int { return p.Index - q.Index })

	proof := harness.Proof{Wrong: r.Index, Explanation: fmt.Sprintf("A read by process %d %s.", r.Process, problem)}
	for _, p := range witness {
		proof.Ops = append(proof.Ops, p.Index)
	}
	if a.Count == 0 {
		a.Explanation = proof.Explanation
		a.Witness = witness
		a.Impossible = r.Index
	}
	if consistency.WorthProving(a.Count) {
		a.Proofs = append(a.Proofs, proof)
	}
	a.Count++
	a.Wrong = append(a.Wrong, r.Index)
}
