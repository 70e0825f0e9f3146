package feed

import (
	"context"
	"errors"
	"io"
	"slices"
	"testing"
	"testing/synctest"
)

func TestAFeedDeliversEveryRecordBeforeItsError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := New(func() {})
		if records, err := f.Poll(t.Context(), 2); len(records) > 0 || err != nil {
			t.Errorf("an empty feed returned %v, %v", records, err)
		}

		f.Add(5, 1)
		f.Add(3, 2)
		f.Add(3, 2)
		f.End(io.EOF)
		f.Add(9, 9)
		for _, want := range [][][2]int64{{{5, 1}, {3, 2}}, {{3, 2}}} {
			if records, err := f.Poll(t.Context(), 2); !slices.Equal(records, want) || err != nil {
				t.Errorf("got %v, %v; want %v", records, err, want)
			}
		}
		if _, err := f.Poll(t.Context(), 2); !errors.Is(err, io.EOF) {
			t.Errorf("after the last record: %v", err)
		}
	})
}

func TestAFullFeedBlocksUntilItIsPolledOrClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stops := 0
		f := New(func() { stops++ })
		added := make(chan int64)
		go func() {
			var n int64
			for f.Add(n, n) {
				n++
			}
			added <- n
		}()

		synctest.Wait()
		_, _ = f.Poll(t.Context(), 7)
		synctest.Wait()
		f.Close()
		f.Close()
		if n := <-added; n != capacity+7 || stops != 1 {
			t.Errorf("%d records were added, and the subscription was stopped %d times", n, stops)
		}
	})
}

func TestAPollNeedsASubscription(t *testing.T) {
	var none *Feed
	none.Close()
	if _, err := none.Poll(t.Context(), 1); !errors.Is(err, ErrNoSubscription) {
		t.Errorf("a nil feed: %v", err)
	}

	var c Cursor
	c.Seek("k", 1)
	broken := func(context.Context, string, int64, int) ([][2]int64, error) { return nil, io.EOF }
	for _, want := range []error{io.EOF, ErrNoSubscription} {
		if _, err := c.Poll(t.Context(), 1, broken); !errors.Is(err, want) {
			t.Errorf("a cursor: got %v, want %v", err, want)
		}
	}
}

func TestACursorFetchesEachRecordOnceFromAServerWithoutLimits(t *testing.T) {
	log := [][2]int64{{0, 7}, {1, 8}, {2, 9}}
	var requested []int64
	fetch := func(_ context.Context, _ string, from int64, _ int) ([][2]int64, error) {
		requested = append(requested, from)
		return log[from:], nil
	}

	var c Cursor
	c.Seek("k", 0)
	for _, want := range [][][2]int64{log[:2], log[2:], nil} {
		if records, err := c.Poll(t.Context(), 2, fetch); err != nil || !slices.Equal(records, want) {
			t.Errorf("got %v (%v), want %v", records, err, want)
		}
	}
	if !slices.Equal(requested, []int64{0, 3}) {
		t.Errorf("the cursor fetched from the offsets %v", requested)
	}
}
