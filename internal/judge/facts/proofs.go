package facts

import "github.com/capsize-dev/capsize/harness/record"

// ProofIndexes returns the indexes of the operations in the examples of some findings.
func ProofIndexes(findings []record.Finding) (indexes []int) {
	for _, f := range findings {
		for _, op := range f.Ops {
			indexes = append(indexes, op.Index)
		}
	}
	return indexes
}
