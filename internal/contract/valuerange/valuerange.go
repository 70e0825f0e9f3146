// Package valuerange divides the values that are sent to an application among their sources. An application may use a value as an
// idempotency key or in a unique column, so none may be sent twice.
package valuerange

import "sync/atomic"

// Each source counts up from its constant, and a datatype's calls from 1. Eight digits still fit a usual column for prices.
const (
	Contracts     = 40_000_000
	Requests      = 50_000_000 // the named requests of the load
	RequestProbes = 60_000_000 // the named requests outside the load
	Steps         = 70_000_000 // the named requests of a scenario
)

const valuesPerContract = 10

// NewContracts returns a function that gives each contract unused values. It is safe for concurrent use.
func NewContracts[Contract any](from func(key string, base int64) Contract) func(key string) Contract {
	var used atomic.Int64
	return func(key string) Contract { return from(key, Contracts+used.Add(valuesPerContract)) }
}
