// Package compare runs several targets under the same load and the same faults.
//
// [Run] performs the runs that a comparison lacks, and stores them. [Report] is built from the stored comparison alone, so reopening a
// comparison cannot change its result.
//
// # Flow
//
//  1. The targets become setups with one load and one schedule of faults (setups.go, load.go, faults.go).
//  2. Package timetable decides which runs may overlap, and package runner performs them (runs.go).
//  3. A search in simulation looks for the violations that the schedule missed (search.go).
//  4. Package comparefile stores which run belongs to which target.
//  5. Package correctness assesses each setting, and internal/report/comparereport renders the result (report.go).
package compare
