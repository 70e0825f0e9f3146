// Package scenario knows the steps of a scenario, such as "partition:old" and "read x on old -> 2".
//
// A scenario passes through these stages:
//
//  1. [Parse] checks the syntax of each line. [Forms] describes it, for errors and for the manual.
//  2. Package harness rehearses the steps before anything starts. A [Cast] resolves the names of nodes against a
//     [Rehearsal], and [Step.Call] reads the arguments of an operation after the workload's own calls.
//  3. Package harness performs the steps with another Cast, and compares each outcome with its [Pattern].
//  4. The rules steps-happened and failed-expectation judge the record of the steps.
package scenario
