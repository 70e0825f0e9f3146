package harness

import "context"

func (r *run) evaluateInvariants(ctx context.Context) {}
