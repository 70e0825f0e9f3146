// Package facts measures what happened in a recorded run: which faults took effect, which nodes were damaged, who was served, and what the
// final reads showed.
//
// Every function is pure, and none decides whether the system is to blame. That is the job of package rules. The run uses the same
// measurements to decide how long to wait.
package facts
