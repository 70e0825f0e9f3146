package checks

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/datastore/product"
)

func TestLargeRowsAreShortenedAndCounted(t *testing.T) {
	for name, c := range map[string]struct{ rows, columns, cellBytes, kept int }{
		"small":      {rows: 500, columns: 2, cellBytes: 10, kept: 500},
		"many":       {rows: 5000, columns: 1, cellBytes: 1, kept: maxRows},
		"long cells": {rows: 500, columns: 1, cellBytes: 1 << 20, kept: 500},
		"wide rows":  {rows: 500, columns: 100, cellBytes: 2000, kept: 11},
	} {
		var rows rowCollector
		cell := strings.Repeat("x", c.cellBytes)
		for range c.rows {
			row := make([]string, c.columns)
			for i := range row {
				row[i] = cell
			}
			rows.add(row)
		}
		if f := rows.failure; f.RowCount != c.rows || len(f.Rows) != c.kept || rows.keptBytes > 2*maxKeptBytes {
			t.Errorf("%s: kept %d of %d rows, with %d bytes", name, len(f.Rows), f.RowCount, rows.keptBytes)
		}
	}
}

type endlessConn struct{ net.Conn }

func (endlessConn) Read(buffer []byte) (int, error) { return len(buffer), nil }

func TestOnlyALargeResultEndsAQuery(t *testing.T) {
	var rows rowCollector
	conn, _ := rows.limit(func(context.Context, int) (net.Conn, error) { return endlessConn{}, nil })(t.Context(), 0)
	if _, err := io.CopyN(io.Discard, conn, product.MaxResultBytes); err != nil || rows.isFull() {
		t.Fatalf("ended too early, error %v", err)
	}
	if _, err := io.CopyN(io.Discard, conn, product.MaxResultBytes); err == nil || !rows.isFull() {
		t.Errorf("a large result was read, error %v", err)
	}
}

func TestLongOutputKeepsItsLastLines(t *testing.T) {
	for name, c := range map[string]struct {
		output, ending string
		lines          int
	}{
		"none":          {"\n", "", 0},
		"short":         {"a\nb", "a\nb\n", 2},
		"many lines":    {strings.Repeat("line\n", 1<<20) + "last\n", "line\nlast\n", 1<<20 + 1},
		"one huge line": {"first\n" + strings.Repeat("x", 5<<20), "x…\n", 2},
	} {
		kept, lines := lastOutput(c.output)
		if lines != c.lines || !strings.HasSuffix(kept, c.ending) || len(kept) > maxKeptBytes+2*maxTextBytes {
			t.Errorf("%s: kept %d bytes of %d lines", name, len(kept), lines)
		}
	}
}
