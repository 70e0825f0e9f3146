package isolation

import (
	"github.com/capsize-dev/capsize/checkers/convergence"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// Convergence implements [harness.Replicated].
func (c txnChecker) Convergence() consistency.Checker { return convergence.Checker(stepsOf(c.lists)) }

// Convergence implements [harness.Replicated].
func (bankChecker) Convergence() consistency.Checker { return convergence.Checker(stepsOfBank) }

// stepsOf returns what transactions over lists or registers did with each key.
func stepsOf(lists bool) convergence.Steps {
	write, read := convergence.Write, convergence.Read
	if lists {
		write, read = convergence.Add, convergence.List
	}
	return func(all []convergence.Step, p *history.Pair) ([]convergence.Step, error) {
		committed := p.Outcome == history.OK
		ops, _ := p.MicroOps()
		for _, op := range ops {
			key, value, reads, err := parseOp(op, lists)
			if err != nil {
				return all, err
			}
			step := convergence.Step{Key: spellKey(key), Act: write, Value: value}
			if reads {
				step.Act = read
			}
			if committed || !reads {
				all = append(all, step)
			}
		}
		return all, nil
	}
}

// stepsOfBank returns what an operation did with the balances of a bank.
func stepsOfBank(all []convergence.Step, p *history.Pair) ([]convergence.Step, error) {
	switch {
	case p.F != "read":
		all = append(all, convergence.Step{Act: convergence.Change})
	case p.Outcome == history.OK:
		all = append(all, convergence.Step{Act: convergence.Look, Value: p.Output})
	}
	return all, nil
}
