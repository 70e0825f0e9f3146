// Package consistency defines what a checker is, and the guarantees that it checks.
//
// A [Checker] examines a history and returns a [Verdict]. An invalid verdict has at least one [Anomaly], which names the [Guarantee] that
// it breaks and the operations that prove it. A [Ledger] says which responses the checker used, and [Verdict.Power] measures which
// violations it would have noticed.
//
// The package knows nothing about clusters or runs. Package harness has aliases for its names.
package consistency
