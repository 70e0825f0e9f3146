package harness

func (res *Results) judgeInvariants(rec Recorded) {}
