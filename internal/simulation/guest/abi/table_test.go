//go:build linux && amd64

package abi

import "testing"

func TestEachValueHasOneRowWithAReason(t *testing.T) {
	for _, table := range [][]Row{Table[:], supervisedOnly} {
		for i := range table {
			row := &table[i]
			if row.Treatment != Modeled && row.Note == "" || (row.Kind == Call) != (row.Handler != Unsupported) {
				t.Errorf("the row of %s needs a note unless it is modeled, and a handler if it is a call", row.Members[0].Name)
			}
			for _, member := range row.Members {
				if first, name := Find(table, row.Kind, member.Value); first != row || name != member.Name {
					t.Errorf("%s has the same value as %s", member.Name, name)
				}
			}
		}
	}
}
