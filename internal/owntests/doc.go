// Package owntests decides which of a project's own test commands run, and when. It follows the rules of [testcommand.Kind].
//
// # Flow
//
//  1. Package internal/compose/inspect finds the commands in a project's images, or the plan lists them.
//  2. During the load, the harness asks this package which command to start next.
//  3. The services report their assertions through package sdk, and each becomes an event of the run.
//  4. The rules in internal/judge turn the failed assertions and commands into findings.
package owntests
