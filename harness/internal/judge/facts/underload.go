package facts

// UnderLoad says how an application recovered from its faults while the load continued. It is empty for any other target.
type UnderLoad struct {
	Baseline Assessment // before the first fault
	// FailedBaseline is true if no fault was healed, and the application did not work.
	FailedBaseline bool
	// Undecided and Failed have the periods after a heal that were long enough, and at whose end the application was not healthy.
	Undecided, Failed []AssessedPeriod
	// EndedBroken is true if the application did not work at the end of the load.
	EndedBroken bool
}

// AssessedPeriod is a period after a heal, with the state of the application at its end.
type AssessedPeriod struct {
	QuietPeriod
	State Assessment
}

func underLoadOf(rec Record) UnderLoad {
	timeout := rec.Info.UnderLoad.Timeout
	if timeout <= 0 {
		return UnderLoad{}
	}
	periods := quietPeriods(rec)
	u := UnderLoad{Baseline: Assess(rec.History.Pairs, periods[0].Period, &rec.Info)}
	if len(periods) == 1 {
		u.FailedBaseline = !u.Baseline.IsHealthy() && (u.Baseline.HasFailed() || u.Baseline.Period.Length() >= timeout)
		u.EndedBroken = u.FailedBaseline
		return u
	}

	for _, period := range periods[1:] {
		state := Assess(rec.History.Pairs, period.Period, &rec.Info)
		switch {
		case state.IsHealthy() || period.Length() < timeout:
		case state.HasFailed():
			u.Failed = append(u.Failed, AssessedPeriod{period, state})
		default:
			u.Undecided = append(u.Undecided, AssessedPeriod{period, state})
		}
	}
	u.EndedBroken = rec.Info.UnderLoad.Relieved != 0
	return u
}
