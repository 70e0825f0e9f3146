package checks

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"

	"github.com/capsize-dev/capsize/harness"
)

// The harness keeps a failure to compare it with the next one, so its size is limited. Further rows and lines are only counted.
const (
	maxRows      = 1000
	maxKeptBytes = 1 << 20
	// maxTextBytes is the length of a cell or a line that is kept. Reports show less.
	maxTextBytes = 1 << 10
	// maxRowBytes ends a query, because a driver holds a whole row in memory.
	maxRowBytes = 16 << 20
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
	unparsed  atomic.Int64 // the bytes that have been received since the latest row
}

func (c *rowCollector) add(row []string) {
	c.unparsed.Store(0)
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

// hasHugeRow reports whether the query was ended because of [maxRowBytes].
func (c *rowCollector) hasHugeRow() bool { return c.unparsed.Load() > maxRowBytes }

// addHugeRow stands in for the row that ended the query. It breaks the rule like any other row.
func (c *rowCollector) addHugeRow() {
	c.failure.Columns = []string{"row"}
	for i, row := range c.failure.Rows {
		c.failure.Rows[i] = row[:min(len(row), 1)]
	}
	c.add([]string{"(larger than " + harness.Size(maxRowBytes) + "; any later rows were not counted)"})
}

type dialer = func(ctx context.Context, port int) (net.Conn, error)

// limit returns a dialer whose connections fail within a huge row.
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
	if c.rows.hasHugeRow() {
		return 0, errors.New("a row is too large")
	}
	n, err := c.Conn.Read(buffer)
	c.rows.unparsed.Add(int64(n))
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
