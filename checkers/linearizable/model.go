package linearizable

import (
	"errors"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// Model returns the datatype as the catalogue lists it.
func (d Datatype[S]) Model() checkers.Model { return d.spec().model(d.Doc, d.Checker) }

func (s *spec) model(doc string, checker func(consistency.Budget) consistency.Checker) checkers.Model {
	m := checkers.Model{Name: s.name, Doc: doc, Accepts: s.acceptsAll, Checker: checker, Common: true}
	for _, op := range s.ops {
		m.Common = m.Common && op.Kind != Other && op.fitsName()
		m.Functions = append(m.Functions, op.F)
	}
	return m
}

// acceptsAll returns an error if an operation is none of the datatype, or if the history contains only reads: then it could be
// of several.
func (s *spec) acceptsAll(h history.History) error {
	reads := 0
	for i := range h.Pairs {
		op, err := s.accept(&h.Pairs[i])
		if err != nil {
			return err
		}
		if s.ops[op].ReadOnly {
			reads++
		}
	}
	if reads == len(h.Pairs) {
		return errors.New("the history contains only reads")
	}
	return nil
}
