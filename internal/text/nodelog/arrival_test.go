package nodelog

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// timedLines returns each line after the seconds since an origin, or after "?".
func timedLines(t Transcript, origin time.Time) (lines []string) {
	for line, at := range t.Lines() {
		seconds := "?"
		if !at.IsZero() {
			seconds = fmt.Sprint(at.Sub(origin).Seconds())
		}
		lines = append(lines, seconds+" "+strings.TrimSpace(string(line)))
	}
	return lines
}

// transcriptOf writes each text a second after the previous one, and copies the log in small parts.
func transcriptOf(t *testing.T, texts ...string) (copied Transcript, origin time.Time) {
	synctest.Test(t, func(t *testing.T) {
		origin = time.Now()
		var log Log
		for _, text := range texts {
			time.Sleep(time.Second)
			_, _ = log.Write([]byte(text))
		}
		if err := Copy(&copied, 0, func(from int64) (Part, error) { return log.Read(from, Kept, 5), nil }); err != nil {
			t.Fatal(err)
		}
	})
	return copied, origin
}

func TestALineHasTheTimeOfItsFirstByte(t *testing.T) {
	copied, origin := transcriptOf(t, "one\ntwo\nth", "ree\n", "four\n")
	_, _ = copied.Write([]byte("a remark\n"))
	if got, want := timedLines(copied, origin), []string{"1 one", "1 two", "1 three", "3 four", "? a remark"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRedactionKeepsTheTimesOnlyIfItCan(t *testing.T) {
	redact := strings.NewReplacer("a long secret", "*", "first\nsecond", "*").Replace
	for _, c := range []struct{ texts, want []string }{
		{[]string{"is a long ", "secret\n", "next\n"}, []string{"1 is *", "3 next"}},
		{[]string{"first\nsecond\n", "next\n"}, []string{"1 *", "2 next"}},
		{[]string{"first\n", "second\n", "next\n"}, []string{"? *", "? next"}},
	} {
		copied, origin := transcriptOf(t, c.texts...)
		if got := timedLines(copied.Redacted(redact), origin); !slices.Equal(got, c.want) {
			t.Errorf("%q: got %q, want %q", c.texts, got, c.want)
		}
	}
}

func TestTimesAreReadForTheEndOfAnAppendedLog(t *testing.T) {
	const earlier = 100
	copied, origin := transcriptOf(t, "one\ntwo\n", "three\n")
	times := append(copied.FormatTimes(earlier), "damaged\n-1 5\n3 5\n"...)

	const skipped = len("one\n")
	got := timedLines(ParseTimes(times, copied.Text[skipped:], int64(earlier+skipped)), origin)
	if want := []string{"1 two", "2 three"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestArrivalsAreDroppedWithTheirText(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const parts = 4
		var log Log
		text := []byte(strings.Repeat(strings.Repeat("x", 1023)+"\n", Kept/parts/1024))
		for range 3 * parts {
			time.Sleep(time.Second)
			_, _ = log.Write(text)
		}
		if len(log.arrivals) > parts+1 {
			t.Errorf("%d arrivals are kept for %d writes", len(log.arrivals), parts)
		}
	})
}
