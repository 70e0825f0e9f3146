package zookeeper

import (
	"errors"
	"fmt"

	"github.com/go-zookeeper/zk"

	"github.com/capsize-dev/capsize/harness"
)

// definite lists the errors after which a call certainly has no effect, with the reason. After any other error the
// outcome is indeterminate, in particular after the end of the connection, for which the driver has several errors.
var definite = []struct {
	err    error
	as     error
	reason string
}{
	{zk.ErrBadVersion, harness.ErrConditionFailed, "the version has changed since the read"},
	{zk.ErrNoNode, harness.ErrConditionFailed, "the znode does not exist"},
	{zk.ErrNodeExists, harness.ErrConditionFailed, "another client has created the znode"},
	{zk.ErrNoServer, harness.ErrNotApplied, "the driver removed the request from its queue before it was sent"},
	{zk.ErrInvalidPath, harness.ErrNotApplied, "the driver rejects it without sending it"},
}

// outcome wraps the error of a write with harness.ErrNotApplied or harness.ErrConditionFailed if the call certainly
// had no effect.
func outcome(err error) error {
	if err == nil || errors.Is(err, harness.ErrNotApplied) {
		return err
	}
	for _, c := range definite {
		if errors.Is(err, c.err) {
			return fmt.Errorf("%w: %w", c.as, err)
		}
	}
	return harness.IndeterminateError(err)
}
