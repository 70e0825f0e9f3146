package rules

// All has every rule. The judge applies them stage by stage, and within a stage the order decides three things:
//
//   - Of findings that are equally severe, the earlier rule's has the lower rank.
//   - Of excuses that would withdraw the same finding, the earlier one prevails.
//   - Across all stages, the first unmet condition is the reason for an unknown verdict, and notes keep the order of their rules.
var All = []*Rule{
	// What happened beside the operations.
	noticedEvents,
	fullDiskRemark,
	stalledHost,

	// What the evidence is.
	faultsOutOfReach,
	deferredWrites,
	silentReplicas,
	recentDamage,
	refusalToStart,
	cleanExits,
	failureOfDamagedNode,
	assertionOnIOError,
	failureOfStarvedNode,
	failureOnFullDisk,
	reportsOfDamagedNode,
	reportsAfterWipe,

	// What the responses and the nodes show, and what explains it.
	ignoredCondition,
	anomalies,
	corruptValues,
	failedAssertions,
	crashes,
	failedTests,
	failedExpectations,
	twoLeaders,
	differentEntries,
	removedEntries,
	wipedMajority,
	excludedFaults,
	damagedFiles,
	allowedDelays,
	clockArtifacts,

	// What may hide a violation.
	findingsConfirmed,
	runFinished,
	stepsHappened,
	planChecksDecided,
	assertionsRead,
	assertionsCompiledIn,
	testsEnded,
	responsesChecked,
	paginatedReads,
	guaranteesDecided,
	metricsMeasured,
	powerMeasured,

	// What no longer run can make up for, and what explains the conditions below.
	membersUsed,
	stateOnDisk,
	workedWithoutFaults,
	noForeignKills,

	// Failures to recover, and their excuses.
	failureUnderLoad,
	lastingOutage,
	stuckReplica,
	notAsBefore,
	unreadableKey,
	outageInHistory,
	unreadWithoutRetry,
	waitingWrites,
	outageAfterForeignKill,
	outageAfterWipe,
	outageOnFullDisk,
	outageAfterDamage,
	outageNeedingOperator,
	outageWithUnreliableTiming,
	starvedNodes,
	brokenReplica,
	onlyCopyDamaged,
	weakEvidenceOfOutage,
	outageWithoutHeal,
	slowRecoveryHint,

	// Findings for which the plan or the length of the run may be to blame.
	unverifiedReads,
	lateWrites,
	laggingQueues,
	unverifiedRejections,

	// Whether the run did what it was to do.
	enoughDiskSpace,
	logsSearched,
	enoughOperations,
	testsChecked,
	everyNodeServed,
	regionsDelayed,
	someFaultWorked,
	recoveredInTime,
	everyKeyRead,
	recoveriesDecided,
	recoveryTested,
	availableAtEnd,

	// The user's own requirements.
	survivals,
	waitsWaited,
	dependencyNoticed,
	failedPlanChecks,
	missedMetrics,
	metricsWithoutMajority,

	// How much the run could have found.
	incompleteUpgrade,
	everyStepDone,
	finalReadsNotLimited,
	idleOptionalFaults,
	sparedPowerLoss,
	untestedCrashes,
	everyFaultWorked,
	enoughPower,
	weakHistory,
	unsimulatedEvents,
	simulatorLimits,
	untestedFailover,
	unreachedSituations,
	replicaTurns,

	// What qualifies the verdict.
	otherwiseInconclusive,
	testChoices,
	unmetAssertions,
	riskySettings,
	changedAddress,
	uncheckedRejections,
	rateLimitedRequests,
	restartedServices,
	simulatedCPU,
	uncheckedPromise,
	staleCache,
	finalWait,
	undrainedEarlier,
	journalDependence,
	threadedServer,
	unusualBuild,
	nondeterministicRun,
}
