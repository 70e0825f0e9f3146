package harness

// FailureSpread says how the failure of each service of an [Application] affected each request.
type FailureSpread struct{}

func (res *Results) judgeSpread(rec Recorded) {}
