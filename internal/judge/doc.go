// Package judge turns a record into a verdict. It runs the workload's checker and the rules of package rules, and then decides.
//
// [Judge] applies the stages in this order:
//
//  1. The rules of the stage Screen set aside inconclusive evidence.
//  2. The checker examines the workload's history (check.go). The rules with OfHistory report its anomalies, and excuse them.
//  3. Availability is measured, for which the findings say which responses were wrong.
//  4. The other rules of the stages Detect and Excuse report and excuse crashes, failures to recover and failed requirements.
//  5. The detection power is measured, and the rules of the stage Require check that the run could have found a violation.
//  6. [Decide] combines the findings and the unmet conditions into the verdict.
//  7. The rules of the stage Remark add notes.
//
// Rules only return reports. stage.go says which reports each rule sees, and effects.go applies them.
//
// # Packages
//
//   - facts derives what the rules ask about from the record, and rules declares each rule with its text and its
//     remedy.
//   - availability measures when each node served, recovery compares a cluster with its state before a fault, and
//     impact measures how a fault spread through an application.
//   - crash gives each crash its identity, and cause classifies the runs that have no verdict.
package judge
