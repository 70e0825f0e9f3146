package nodes

import "context"

// AwaitReady waits until the nodes of all roles are ready and their leaders are known. Unlike Recovered, it does not compare the replicas,
// so it can succeed during the load.
func (d *deployment) AwaitReady(ctx context.Context) error {
	for _, c := range d.roles {
		if err := c.ready(ctx, c.checkReady); err != nil {
			return err
		}
	}
	return nil
}
