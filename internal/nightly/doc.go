// Package nightly performs nightly runs, and keeps their directory. Package nights decides what their runs mean.
//
// [Read] finds the plans that the user has named. Once the caller has admitted their commands, [Tests] completes them, and [Run] repeats
// the tests with new seeds. [Merge] combines the directories of shards.
//
// # The directory
//
//   - nightly.html, nightly.md, nightly.json and junit.xml are the reports of the latest night. The JSON is a [nights.Night].
//   - history.jsonl has a [nights.Run] for each run of all nights, and no operations.
//   - verdicts.json has the exit code and the headline of each night.
//   - runs has the directories of a few runs of each failure, and of each cause of runs without a verdict.
//   - coverage has the profiles of simulated Go servers, and scoreboard.md has the results for published bugs.
//
// # Shards
//
// Every shard runs every swarm, with seeds of its own. Any other test belongs to one shard, so only the swarms are balanced among the
// machines. With a fixed number of runs, the shards divide a swarm's seeds only if each shard gets at least two. [Merge] reports a missing
// shard, but does not verify that all shards had the same plans and the same version of capsize.
//
// # Flow
//
//  1. The plans become tests with stable names (cases.go), and a shard takes its part of them (shard.go).
//  2. A [nights.Queue] chooses each next run from the history, and package runner performs it (night.go).
//  3. Each result becomes one line of the history (line.go). Package nightdir names the files.
//  4. [nights.Judge] compares the night with the earlier ones, and internal/report/seriesreport renders the result.
package nightly
