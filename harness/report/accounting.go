package report

import (
	"fmt"

	"github.com/capsize-dev/capsize/harness"
)

// accountingRows says what the verdict made of the operations, and why it did not use some responses. Results of earlier releases have
// no rows.
func accountingRows(r harness.Results) []fact {
	a := r.Accounting
	total := a.Checked + a.Indeterminate + a.Failed + a.Malformed + a.Unchecked
	if total == 0 {
		return nil
	}

	counts := fmt.Sprintf("%s checked, %s indeterminate, %s failed without effect, %s malformed, %s unchecked", harness.Number(a.Checked),
		harness.Number(a.Indeterminate), harness.Number(a.Failed), harness.Number(a.Malformed), harness.Number(a.Unchecked))
	rows := []fact{{"accounting", harness.Counted(total, "operation") + ": " + counts}}
	for _, group := range a.Reasons {
		rows = append(rows, fact{"not checked", clean(group.String(), 400)})
	}
	return rows
}
