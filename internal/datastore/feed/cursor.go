package feed

import "context"

// Fetch returns records of a log as [offset, value], beginning with the first whose offset is at least from. It may return more than
// limit.
type Fetch func(ctx context.Context, key string, from int64, limit int) ([][2]int64, error)

// Cursor is a subscription to a server that is read by offset. The zero value is a client without a subscription.
type Cursor struct {
	key  string
	next int64
	open bool
	// surplus has the records beyond the limit of the last fetch. Fetching them again would take quadratic time.
	surplus [][2]int64
}

// Seek replaces the subscription with one that starts at an offset.
func (c *Cursor) Seek(key string, from int64) {
	*c = Cursor{key: key, next: from, open: true}
}

// Poll fetches the records that follow the last one it returned. An error ends the subscription.
func (c *Cursor) Poll(ctx context.Context, limit int, fetch Fetch) ([][2]int64, error) {
	if !c.open {
		return nil, ErrNoSubscription
	}
	if len(c.surplus) == 0 {
		fetched, err := fetch(ctx, c.key, c.next, limit)
		if err != nil {
			c.open = false
			return nil, err
		}
		c.surplus = fetched
	}

	count := min(len(c.surplus), limit)
	records := c.surplus[:count:count]
	c.surplus = c.surplus[count:]
	if count > 0 {
		c.next = records[count-1][0] + 1
	}
	return records, nil
}
