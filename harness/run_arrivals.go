package harness

// finalWorkers returns how many workers remain after the load.
func (r *run) finalWorkers() int { return r.test.Concurrency }
