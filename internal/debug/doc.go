// Package debug is the directory of the commands that start from a recorded violation. It has no code of its own.
//
//  1. repro repeats the run, measures how often the violation recurs, and finds a real run's violation in simulation.
//  2. shrink searches for the smallest plan that still has it.
//  3. investigate replays a simulated run with one change at a time. It stores its conclusions in the form that why
//     defines, with the traffic that messages labels. It can also hold a replay for a debugger, which delve attaches.
//  4. gotest writes the plan as a regression test.
//
// The first three use shape to decide whether another run has the same bug.
package debug
