package harness

func (res *Results) judgeApplication(rec Recorded) {}
