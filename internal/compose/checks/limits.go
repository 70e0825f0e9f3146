package checks

import (
	"context"
	"net"
	"strings"
	"sync/atomic"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/product"
)

// The harness keeps a failure to compare it with the next one, so its size is limited. Further rows and lines are only counted.
const (
	maxRows      = 1000
	maxKeptBytes = 1 << 20
	// maxTextBytes is the length of a cell or a line that is kept. Reports show less.
	maxTextBytes = 1 << 10
)

// shortened returns the beginning of a text. The ellipsis lets a redactor recognize a secret that was cut.
func shortened(text string) string {
	if len(text) <= maxTextBytes {
		return text
	}
	return text[:maxTextBytes] + "…"
}

// rowCollector keeps the first rows of a query.
type rowCollector struct {
	failure   harness.InvariantFailure
	keptBytes int
	received  atomic.Int64 // bytes
}

func (c *rowCollector) add(row []string) {
	c.failure.RowCount++
	if c.failure.RowCount > maxRows || c.keptBytes >= maxKeptBytes {
		return
	}
	for i, cell := range row {
		row[i] = shortened(cell)
		c.keptBytes += len(row[i]) + 1
	}
	c.failure.Rows = append(c.failure.Rows, row)
}

func (c *rowCollector) isFull() bool { return c.received.Load() > product.MaxResultBytes }

type dialer = func(ctx context.Context, port int) (net.Conn, error)

// limit returns a dialer whose connections fail within a large result. Discarding the rows would not be enough, because a driver holds
// a whole row, and a simulation collects its garbage only now and then.
func (c *rowCollector) limit(dial dialer) dialer {
	return func(ctx context.Context, port int) (net.Conn, error) {
		conn, err := dial(ctx, port)
		if err != nil {
			return nil, err
		}
		return limitedConn{conn, c}, nil
	}
}

type limitedConn struct {
	net.Conn
	rows *rowCollector
}

func (c limitedConn) Read(buffer []byte) (int, error) {
	if c.rows.isFull() {
		return 0, product.ErrLargeResult
	}
	n, err := c.Conn.Read(buffer)
	c.rows.received.Add(int64(n))
	return n, err
}

// lastOutput returns the last lines of a command's output, and the number of all lines.
func lastOutput(output string) (kept string, lines int) {
	output = strings.TrimRight(output, " \r\n")
	if output == "" {
		return "", 0
	}
	lines = strings.Count(output, "\n") + 1

	// Only whole lines are dropped, because the end of a secret cannot be recognized.
	start := strings.LastIndexByte(output[:max(len(output)-maxKeptBytes, 0)], '\n') + 1
	var text strings.Builder
	for line := range strings.SplitSeq(output[start:], "\n") {
		text.WriteString(shortened(line) + "\n")
	}
	return text.String(), lines
}
