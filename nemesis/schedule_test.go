package nemesis_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

// example is a schedule of two lanes.
func example() [][]harness.Strike {
	return [][]harness.Strike{
		{
			{At: 1500 * time.Millisecond, For: 3 * time.Second, Fault: nemesis.Partition(nemesis.Leader), Seed: 7, Strict: true},
			{At: 6 * time.Second, Until: harness.Trigger{After: time.Second, Who: "leader", What: "changes"},
				When: harness.Trigger{After: time.Second, Who: "kill:n1+n2", What: "ends"},
				For:  time.Nanosecond, Fault: nemesis.Partition("n1,n2|n3"), Strict: true},
		},
		nil,
		{{At: 2 * time.Second, For: 5 * time.Second, Fault: nemesis.Kill(nemesis.Only("n1", "n2")), Seed: 1<<64 - 1,
			Optional: true}},
	}
}

const written = `# by hand
- {at: 6s, when: 1s after kill:n1+n2 ends, for: 1ns, until: 1s after leader changes, fault: "partition:n1,n2|n3"}
- at: 1.5s
  for: 3s
  fault: partition:leader
  seed: 7
- {at: 2s, for: 5s, fault: "kill:n1+n2", lane: 2, seed: 18446744073709551615, optional: true}
`

const writtenJSON = `[{"at": "6s", "when": "1s after kill:n1+n2 ends", "for": "1ns", "until": "1s after leader changes", "fault": "partition:n1,n2|n3"},
 {"at": "1.5s", "for": "3s", "fault": "partition:leader", "seed": 7},
 {"at": "2s", "for": "5s", "fault": "kill:n1+n2", "lane": 2, "seed": 18446744073709551615, "optional": true}]`

// recorded is the same schedule as recorded by a run, with an incomplete last line.
const recorded = strike0 + `,"state":"planned"}
{"id":1,"lane":0,"fault":"partition:n1,n2|n3","planned_at_ns":6000000000,"planned_for_ns":1,"seed":0,"strict":true,"state":"planned",` +
	`"when":"1s after kill:n1+n2 ends","until":"1s after leader changes"}
{"id":2,"lane":2,"fault":"kill:n1+n2","planned_at_ns":2000000000,"planned_for_ns":5000000000,` +
	`"seed":18446744073709551615,"optional":true,"state":"planned"}
` + strike0 + `,"state":"healed","took_effect":true}
{"id":1,"lane":0,"fau`

const strike0 = `{"id":0,"lane":0,"fault":"partition:leader","planned_at_ns":1500000000,"planned_for_ns":3000000000,"seed":7,"strict":true`

func TestReadSchedule(t *testing.T) {
	for name, text := range map[string]string{
		"yaml": written, "json": writtenJSON, "recorded": recorded, "byte order mark": "\xef\xbb\xbf" + writtenJSON,
	} {
		got, err := nemesis.ReadSchedule(nemesis.All(), strings.NewReader(text), "plan.yaml")
		if err != nil || !reflect.DeepEqual(got, example()) {
			t.Errorf("%s: got %+v, %v", name, got, err)
		}
	}
}

func TestAScheduleIsReadWithAllItsKeys(t *testing.T) {
	out := *textOf(example())
	got, err := nemesis.ReadSchedule(nemesis.All(), &out, "out")
	if err != nil || !reflect.DeepEqual(got, example()) {
		t.Errorf("read back as %+v, %v", got, err)
	}
}

func TestARecordedScheduleKeepsItsMeaning(t *testing.T) {
	const text = `- {at: 6s, when: 1s after leader changes, for: 1s, fault: kill, seed: 7}`
	got, err := nemesis.ReadSchedule(nemesis.All(), strings.NewReader(text), "repro.yaml")
	if err != nil || got[0][0].Strict {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestReadScheduleSaysWhere(t *testing.T) {
	const planned = `{"id":0,"state":"planned","planned_at_ns":1,`
	for text, want := range map[string]string{
		"":                                "f is empty: expected a run's faults.jsonl, or a YAML list",
		" \n":                             "f is empty",
		"hello":                           `f:1:1: expected a list, not "hello"`,
		"# nothing\n":                     "f is empty",
		"- 5s":                            `f:1:3: expected key-value pairs, not "5s"`,
		"{at: 5s, for: 3s, fault: kill}":  "f:1:1: expected a list, not a mapping\n  do     - {at: 5s",
		"- {at: 2, for: 1s, fault: kill}": "f:1:8: at: 2 has no unit\n  do     at: 2s",
		"- {at: 2s, for: 1s, fault: [kill, pause]}":     "f:1:28: fault must be a single value, not a list",
		"- {at: 2s, for: 1s, fault: kill, lane: '1'}":   "must not be quoted\n  do     lane: 1",
		"- {at: 2s, for: 1s, fault: kill, optional: 3}": `optional must be true or false, not "3"`,
		"[]\n---\n[]":                                   "f:3:1: a second YAML document",
		"- at: 5s\n  for: 3s":                           `schedule entry 1: missing fault name`,
		"- {at: 5s, fault: kill}":                       `f:1:3: schedule entry 1: invalid duration "for: 0s": must be positive`,
		"- at: 5s\n  for: soon\n  fault: kill":          `f:2:8: for must be a duration, not "soon"`,
		"- at: 5s\n  for: 3s\n  fault: kil":             `schedule entry 1: unknown fault "kil" (did you mean "kill"?)`,
		"- at: 5s\n  for: 3s\n  falt: kill":             `f:3:3: unknown key "falt" (did you mean "fault"?)`,
		"- {at: 5s, for: 3s, fault: kill, lane: x}":     `f:1:40: lane must be a non-negative integer`,
		"- {at: 5s, for: 3s, fault: kill, lane: 64}":    `invalid lane 64`,
		"- {at: 5s, for: 3s, fault: kill, lane: -1}":    `invalid lane -1`,
		"- {at: 5s, for: 3s, fault: kill, seed: -1}":    `f:1:40: seed must be a non-negative integer, not "-1"`,
		"- {at: 5s, for: 3s, fault: kill, when: later}": `invalid trigger "later": expected an offset such as "300ms after" or "2ms before", followed by`,
		"- {at: -5s, for: 3s, fault: kill}":             `invalid time "at: -5s": must be 0s (the start of the load) or later`,
		"- {at: 5s, for: 3s, fault: kill, at: 6s}":      `f:1:34: duplicate key "at"`,
		"- {at: 5s\n": "f:2:1: did not find expected",
		"- {at: 5s, for: 3s, fault: kill}\n- {at: 7s, for: 1s, fault: pause}": `f:2:3: schedule entry 2: the fault pause starts at 7s, ` +
			`while kill (start 5s, duration 3s) is still active in lane 0: move one of the two faults to a different lane`,
		planned + `"fault":"kil","planned_for_ns":1}`:  `f: invalid fault with ID 0: unknown fault "kil"`,
		planned + `"fault":"kill","planned_for_ns":0}`: `f: invalid fault with ID 0: invalid duration "for: 0s"`,
		`{"id":0,"lane":0,"fau`:                        "f contains no complete line",
		`{"id":0,"fault":}` + "\n":                     "f:1:",
	} {
		_, err := nemesis.ReadSchedule(nemesis.All(), strings.NewReader(text), "f")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q:\ngot  %v\nwant %s", text, err, want)
		}
	}
	if got, err := nemesis.ReadSchedule(nemesis.All(), strings.NewReader("[]"), "f"); err != nil || got == nil || len(got) > 0 {
		t.Errorf("a list of no strikes: got %+v, %v", got, err)
	}
	broken := errors.New("broken pipe")
	if _, err := nemesis.ReadSchedule(nemesis.All(), iotest.ErrReader(broken), "f"); !errors.Is(err, broken) {
		t.Errorf("a file that cannot be read: %v", err)
	}
	if _, err := nemesis.ReadSchedule(nemesis.All(), endless{}, "f"); err == nil || !strings.Contains(err.Error(), "too large for a schedule") {
		t.Errorf("a file without end: %v", err)
	}
}

// endless is a file of spaces without an end.
type endless struct{}

func (endless) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = ' '
	}
	return len(p), nil
}

var _ io.Reader = endless{}

func TestRecordedOverlapsAreKept(t *testing.T) {
	text := `{"id":0,"lane":0,"fault":"kill:one","planned_at_ns":5,"planned_for_ns":9,"seed":1,"state":"planned"}
{"id":1,"lane":0,"fault":"pause:one","planned_at_ns":6,"planned_for_ns":9,"seed":2,"state":"skipped"}
`
	got, err := nemesis.ReadSchedule(nemesis.All(), strings.NewReader(text), "faults.jsonl")
	if err != nil || len(got) != 1 || len(got[0]) != 2 || got[0][1].Seed != 2 {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestScheduleOf(t *testing.T) {
	got, err := nemesis.ScheduleOf(nemesis.All(), nemesis.AsWritten([]nemesis.Line{
		{At: 6 * time.Second, When: "1s after kill:n1+n2 ends", For: 1, Until: "1s after leader changes", Fault: "partition:n1,n2|n3"},
		{At: 1500 * time.Millisecond, For: 3 * time.Second, Fault: "partition:leader", Seed: 7},
		{At: 2 * time.Second, For: 5 * time.Second, Fault: "kill:n1+n2", Lane: 2, Seed: 1<<64 - 1, Optional: true},
	}))
	if err != nil || !reflect.DeepEqual(got, example()) {
		t.Errorf("got %+v, %v", got, err)
	}
	_, err = nemesis.ScheduleOf(nemesis.All(), []nemesis.Line{{At: 1, For: 1, Fault: "kill"}, {At: 9, For: 1, Fault: "kil"}})
	if err == nil || !strings.Contains(err.Error(), `schedule entry 2: unknown fault "kil"`) {
		t.Errorf("got %v", err)
	}
}

func FuzzReadSchedule(f *testing.F) {
	for _, text := range []string{written, writtenJSON, recorded, "", "- {at: 5s", "{", "- &a [*a]", "- *a", "\x00"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		schedule, err := nemesis.ReadSchedule(nemesis.All(), strings.NewReader(text), "f")
		if err != nil {
			if !strings.HasPrefix(err.Error(), "f") {
				t.Errorf("the error does not name the file: %v", err)
			}
			return
		}
		out := *textOf(schedule)
		again, err := nemesis.ReadSchedule(nemesis.All(), &out, "f")
		if overlap := err != nil && strings.Contains(err.Error(), " overlaps "); overlap || len(schedule) == 0 {
			return // recorded faults may overlap, those in a list may not; and an empty schedule is an empty file
		}
		if err != nil || !reflect.DeepEqual(again, schedule) {
			t.Errorf("%q was read as %+v, written, and read back as %+v, %v", text, schedule, again, err)
		}
	})
}

// textOf returns a schedule as a file has it.
func textOf(schedule [][]harness.Strike) *bytes.Buffer {
	var text bytes.Buffer
	for lane, strikes := range schedule {
		for _, s := range strikes {
			fmt.Fprintf(&text, "- {at: %v, for: %v, fault: %q, lane: %d, seed: %d, optional: %t, paced: %t, leaderless: %t",
				s.At, s.For, s.Fault.Name(), lane, s.Seed, s.Optional, s.Paced, s.Leaderless)
			fmt.Fprintf(&text, ", strict: %t, latest: %v", s.Strict, s.Latest)
			for key, trigger := range map[string]harness.Trigger{"when": s.When, "until": s.Until} {
				if trigger != (harness.Trigger{}) {
					fmt.Fprintf(&text, ", %s: %q", key, trigger)
				}
			}
			text.WriteString("}\n")
		}
	}
	return &text
}
