// Package series is the directory of what all commands that make or read runs share. It has no code of its own.
//
//  1. planflags turns a command line into a plan, and trust decides whether the plan's commands may run.
//  2. runner prepares the plan, gives each run its seed, and performs the runs.
//  3. pool executes many runs at once, in worker processes, and adapts their number to the host.
//  4. console shows the progress, the notes and the errors.
//  5. records finds a stored run or a history again, and checks it.
//
// runnertest gives tests a runner without a command line.
package series
