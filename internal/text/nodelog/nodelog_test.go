package nodelog

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

const (
	race      = "WARNING: DATA RACE"
	access    = "\nWrite at 0x00c000012345 by goroutine 7:\n"
	stack     = "\n\ngoroutine 1 [running]:\n"
	debugLine = "debug xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\n"
)

// chatter returns about so many bytes of harmless lines.
func chatter(size int) string { return strings.Repeat(debugLine, size/len(debugLine)+1) }

func TestAShortenedFailureRemainsOne(t *testing.T) {
	long := strings.Repeat("ü", 500)
	for _, line := range []string{long, "panic: " + long, long + race + long, "panic: " + long + "Assertion x failed"} {
		short := Shorten(line, 300)
		if len(short) > 300 || Marker(short) != Marker(line) || Shorten(short, 300) != short || strings.ToValidUTF8(short, "") != short {
			t.Errorf("%q", short)
		}
	}
}

func TestFailuresAreFoundHoweverTheStreamIsSplit(t *testing.T) {
	endless := strings.Repeat("x", 3*maxPending)
	text := "ok\npanic: one" + stack + chatter(10_000) + endless + race + endless + access + chatter(10_000) +
		"fatal error: unfinished" + strings.TrimSuffix(stack, "\n")
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		var s Scanner
		for rest := text; rest != ""; {
			n := min(len(rest), 1+rng.IntN(1<<(3+seed%12)))
			_, _ = s.Write([]byte(rest[:n]))
			rest = rest[n:]
		}
		var markers []string
		for _, f := range s.Failures() {
			markers = append(markers, Marker(f.Lines[0]))
		}
		if got := strings.Join(markers, "|"); got != "panic: |"+race+"|fatal error: " {
			t.Errorf("seed %d: %s", seed, got)
		}
	}
}

func TestManyPanicsHideNeitherARaceNorThePanicOfTheNextStart(t *testing.T) {
	var l Log
	for i := range 1000 {
		fmt.Fprintf(&l, "panic: number %d%s", i, stack)
	}
	fmt.Fprint(&l, race+access+chatter(10_000)+"unfinished")
	second := l.Restart()
	fmt.Fprint(&l, "panic: again"+stack+chatter(2*SummaryTail))

	if all := l.Summary(0); !strings.Contains(all, race) || len(all) > 2*SummaryTail {
		t.Errorf("the summary has %d bytes, and the race: %v", len(all), strings.Contains(all, race))
	}
	if last := l.Summary(second); !strings.HasPrefix(last, "panic: again\n") || strings.Contains(last, race) {
		t.Errorf("the summary of the second start begins with %.100q", last)
	}
}

func TestALongLogKeepsItsFailuresAndSaysWhatWasDropped(t *testing.T) {
	written := "first\npanic: early" + stack + chatter(Kept/4) + race + access + chatter(Kept+Kept/4) + "last\n"
	var l Log
	for rest := written; rest != ""; {
		n := min(len(rest), 100_003)
		_, _ = l.Write([]byte(rest[:n]))
		rest = rest[n:]
	}

	gap := regexp.MustCompile(`^\[capsize dropped (\d+) bytes`)
	for _, limit := range []int{1000, 1 << 20} { // the smaller one is less than a failure
		var copied bytes.Buffer
		err := Copy(&copied, 0, func(from int64) (Part, error) { return l.Read(from, Kept, limit), nil })
		if err != nil || copied.Len() < Kept-len(debugLine) || copied.Len() > Kept+10_000 {
			t.Fatalf("%d bytes, %v", copied.Len(), err)
		}

		// Every line is at its place, if the gaps are as long as they say.
		at, failures := 0, 0
		for line := range strings.Lines(copied.String()) {
			if line[0] == '[' {
				n, _ := strconv.Atoi(gap.FindStringSubmatch(line)[1])
				at += n
				continue
			}
			if !strings.HasPrefix(written[at:], line) {
				t.Fatalf("at %d: %q", at, line)
			}
			if Marker(line) != "" {
				failures++
			}
			at += len(line)
		}
		if at != len(written) || failures != 2 {
			t.Errorf("the copy stands for %d of %d bytes, with %d failures", at, len(written), failures)
		}
	}
}

func TestAShortLogIsCopiedWhole(t *testing.T) {
	var l Log
	const text = "one\npanic: two\nthree"
	fmt.Fprint(&l, text)
	if got := l.Summary(0); got != text || LastLines(got, 2) != "panic: two\nthree" || LastLines(got+"\n", 1) != "three\n" {
		t.Errorf("%q", got)
	}
}

func TestCopyEndsWhileTheWriterContinues(t *testing.T) {
	var l Log
	var copied strings.Builder
	reads := 0
	err := Copy(&copied, 0, func(from int64) (Part, error) {
		if reads++; reads > 100 {
			t.Fatal("the copy follows the writer")
		}
		fmt.Fprint(&l, chatter(1000))
		return l.Read(from, Kept, 100), nil
	})
	if err != nil || copied.Len() < 1000 {
		t.Errorf("%d bytes, %v", copied.Len(), err)
	}
}
