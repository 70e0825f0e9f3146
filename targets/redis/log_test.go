package redis

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/workloads"
)

var _ workloads.LogClient = (*Client)(nil)

func TestOffsetsKeepTheOrderOfIDs(t *testing.T) {
	var o offsets
	o.origin.Store(1_700_000_000_000)
	last := o.origin.Load() + 2*maxSkew.Milliseconds() - 1

	var previous int64
	for _, id := range []string{"1700000000001-0", "1700000000001-9", "1700000000001-10", "1700000000001-99999", "1700000000002-0",
		fmt.Sprint(last, "-99999")} {
		offset, err := o.parse(id)
		if err != nil || offset <= previous || offset >= 1<<53 || o.id(offset) != id {
			t.Errorf("%s has the offset %d after %d, which maps back to %s: %v", id, offset, previous, o.id(offset), err)
		}
		previous = offset
	}

	for _, id := range []string{"1700000000001-100000", "1699999999999-0", fmt.Sprint(last+1, "-0"), "1700000000001", "1700000000001--1", ""} {
		if offset, err := o.parse(id); err == nil {
			t.Errorf("%q has the offset %d", id, offset)
		}
	}
}

func TestOffsetsDoNotDependOnTheDateOfTheHost(t *testing.T) {
	for _, first := range []int64{946_684_800_000, 4_102_444_800_000} { // in 2000 and in 2100
		var o offsets
		offset, err := o.parse(fmt.Sprint(first, "-0"))
		earlier, errEarlier := o.parse(fmt.Sprint(first-time.Hour.Milliseconds(), "-0"))
		if err != nil || errEarlier != nil || earlier >= offset {
			t.Errorf("at %d: got %d (%v), and an hour earlier %d (%v)", first, offset, err, earlier, errEarlier)
		}
	}
}

func entry(id, value string) string {
	return fmt.Sprintf("*2\r\n+%s\r\n*2\r\n$5\r\nvalue\r\n$%d\r\n%s\r\n", id, len(value), value)
}

func TestALogIsAStream(t *testing.T) {
	ctx := containerstest.Within(t, 10*time.Second)
	server := newFake(t, map[string]string{
		"xadd": "$3\r\n7-1\r\n", "xlen": ":2\r\n", "xrange": "*2\r\n" + entry("7-1", "41") + entry("9-0", "42"),
	})
	c, err := client(t, server.Addr().String(), 0)
	if err != nil {
		t.Fatal(err)
	}
	c.plain = true

	if offset, err := c.AppendRecord(ctx, "k", 41); offset != 700_001 || err != nil {
		t.Errorf("append: got %d, %v", offset, err)
	}
	if start, err := c.Subscribe(ctx, "k", 1); start != 1 || err != nil {
		t.Fatalf("subscribe: got %d, %v", start, err)
	}
	if records, err := c.Poll(ctx, 5); !slices.Equal(records, [][2]int64{{700_001, 41}, {900_000, 42}}) || err != nil {
		t.Errorf("poll: got %v, %v", records, err)
	}

	server.says("xrange", "*1\r\n"+entry("10-0", "x"))
	if records, err := c.Poll(ctx, 5); !slices.Equal(records, [][2]int64{{1_000_000, 0}}) || err != nil {
		t.Errorf("a value that is not a number must reach the checker as 0: got %v, %v", records, err)
	}
	if request, _ := c.LastExchange(); request != "XRANGE stream:k 9-1 + COUNT 5" {
		t.Errorf("the second poll sent %q", request)
	}

	server.says("xrange", "*1\r\n"+entry("no-id", "43"))
	if _, err := c.Poll(ctx, 5); !errors.Is(err, harness.ErrMalformed) {
		t.Errorf("an entry without a valid ID: got %v", err)
	}
	if _, err := c.Poll(ctx, 5); err == nil || server.times("xrange") != 3 {
		t.Errorf("the subscription continues after an error: %v", err)
	}
}
