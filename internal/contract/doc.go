// Package contract is the directory of the small declarations that two products share without importing each other. It
// has no code of its own, and users see none of its packages.
//
//   - For every product: advice, contain and stats.
//   - Between plans and the parts that they name: plankey, faultname, faultset, project, invariant and testcommand.
//   - Between the harness and faults: pacing, regions, exemption, disconnect and nodeevent.
//   - Between the harness and runtimes: runtimesetup, recording, replay and diskcopy.
//   - Between workloads and clients: logrecord, padding, valuerange, responses and wiretap.
//   - Between the record and the judge: checking, hazard and latency.
package contract
