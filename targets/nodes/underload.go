package nodes

import "context"

// AwaitReady is Recovered during the load. It compares the replicas only if their Spec allows that.
func (d *deployment) AwaitReady(ctx context.Context) error {
	for _, c := range d.roles {
		var err error
		if c.spec.CurrentUnderLoad {
			err = c.Recovered(ctx)
		} else {
			err = c.ready(ctx, c.checkReady)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
