package messages

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/secret"
)

// record builds what a replay writes. Its times are nanoseconds since 1970.
type record struct {
	bytes.Buffer
	sent uint32
}

var (
	there = replay.Stream{From: replay.NameOf("n1"), FromPort: 4000, To: replay.NameOf("n2"), ToPort: 80}
	back  = replay.Stream{From: there.To, FromPort: there.ToPort, To: there.From, ToPort: there.FromPort}
)

func (r *record) send(at int64, kind replay.Kind, stream replay.Stream, content string) uint32 {
	r.sent++
	note := replay.Note{At: at, Message: r.sent, Kind: kind, Size: uint32(len(content)), Recorded: uint32(len(content))}
	r.Write(slices.Concat(note.Bytes(), stream.Bytes(), []byte(content)))
	return r.sent
}

func (r *record) report(at int64, message uint32, fate replay.Fate) {
	note := replay.Note{At: at, Message: message, Fate: fate}
	r.Write(note.Bytes())
}

func (r *record) read(t *testing.T, reader Reader) []Message {
	t.Helper()
	reader.Origin = time.Unix(0, 100)
	all, err := reader.Read(bytes.NewReader(r.Bytes()))
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestFatesAndConnections(t *testing.T) {
	r := &record{}
	r.report(101, r.send(90, replay.Connect, there, ""), replay.Delivered)
	held := r.send(110, replay.Data, back, "hello")
	r.report(111, held, replay.Blocked)
	r.report(150, held, replay.Blocked)
	r.report(180, held, replay.Arrived)
	r.report(200, held, replay.Delivered)
	r.report(220, r.send(210, replay.Connect, there, ""), replay.Dropped)

	at := func(d time.Duration) *time.Duration { return &d }
	want := []Message{
		{ID: 1, From: "n1", FromPort: 4000, To: "n2", ToPort: 80, Connection: 1, Type: Connect, Sent: -10, Delivered: at(1)},
		{ID: 2, From: "n2", FromPort: 80, To: "n1", ToPort: 4000, Connection: 1, Type: Data, Size: 5, Sent: 10, Held: at(11), Arrived: at(80), Delivered: at(100), Excerpt: "hello"},
		{ID: 3, From: "n1", FromPort: 4000, To: "n2", ToPort: 80, Connection: 3, Type: Connect, Sent: 110, Dropped: at(120)},
	}
	if diff := cmp.Diff(want, r.read(t, Reader{})); diff != "" {
		t.Error(diff)
	}
}

func TestTheTargetsLabelsComeFirst(t *testing.T) {
	r := &record{}
	r.send(0, replay.Connect, there, "")
	r.send(0, replay.Data, there, "GET /status HTTP/1.1\r\n\r\n")
	r.send(0, replay.Data, back, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
	r.send(0, replay.Data, there, "GET /panic HTTP/1.1\r\n\r\n")
	r.send(0, replay.Data, there, "GET /status HTTP/1.1\r\n\r\n")
	own := func(fromDialer bool, data []byte) harness.MessageLabel {
		if bytes.Contains(data, []byte("panic")) {
			panic("a labeler's bug")
		}
		if !fromDialer {
			return harness.MessageLabel{}
		}
		return harness.MessageLabel{Kind: "probe", Term: 3}
	}

	var titles []string
	for _, m := range r.read(t, Reader{NewLabeler: func() harness.MessageLabeler { return own }}) {
		titles = append(titles, m.Title())
	}
	want := []string{"connection request", "probe, term 3", "200 OK to GET /status", "GET /panic", "GET /status"}
	if diff := cmp.Diff(want, titles); diff != "" {
		t.Error(diff)
	}
}

func TestContentIsHostile(t *testing.T) {
	const token = "correct-horse-battery-staple"
	t.Setenv("TOKEN", token)
	evil := "\x1b[2J\x00\xff\u202e" + strings.Repeat("a", 30) + token + "\r\n" + strings.Repeat("b", 1<<20)
	echo := func(_ bool, data []byte) harness.MessageLabel {
		return harness.MessageLabel{Kind: string(data), Detail: string(data)}
	}

	for _, newLabeler := range []func() harness.MessageLabeler{nil, func() harness.MessageLabeler { return echo }} {
		r := &record{}
		r.send(0, replay.Connect, there, "")
		r.send(0, replay.Data, there, evil)
		m := r.read(t, Reader{NewLabeler: newLabeler, Secrets: secret.New("TOKEN")})[1]

		text := m.Title() + m.Note()
		unprintable := strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) })
		if unprintable || utf8.RuneCountInString(text) > 200 || strings.Contains(text, token[:7]) || !strings.Contains(text, "{env:TOKEN}") {
			t.Errorf("%.300q", text)
		}
	}
}

func TestABrokenRecordIsAnError(t *testing.T) {
	r := &record{}
	r.send(0, replay.Datagram, there, "ping")
	whole := slices.Clone(r.Bytes())
	for size := 1; size < len(whole); size++ {
		if _, err := (Reader{}).Read(bytes.NewReader(whole[:size])); err == nil {
			t.Fatalf("the first %d of %d bytes were accepted", size, len(whole))
		}
	}

	r.report(1, 2, replay.Delivered)
	if _, err := (Reader{}).Read(bytes.NewReader(r.Bytes())); err == nil {
		t.Error("a message was delivered that had not been sent")
	}
}

func TestASecretInSeveralWritesIsRedacted(t *testing.T) {
	t.Setenv("TOKEN", "alpha-bravo-charlie-delta")
	r := &record{}
	r.send(100, replay.Connect, there, "")
	r.send(101, replay.Data, there, "auth alpha-")
	r.send(102, replay.Data, back, "pong")
	r.send(103, replay.Data, there, "bravo-")
	r.send(104, replay.Data, there, "charlie-delta next")

	var got []string
	for _, m := range r.read(t, Reader{Secrets: secret.New("TOKEN")})[1:] {
		got = append(got, m.Excerpt)
	}
	if want := []string{"auth {env:TOKEN}", "pong", "{env:TOKEN}", "{env:TOKEN} next"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestASecretIsRedactedInTheMessageThatBroughtIt(t *testing.T) {
	r := new(record)
	r.send(1, replay.Data, there, "your token is issued-later")
	const content = "{formed:.token}\x00issued-later"
	note := replay.Note{Fate: replay.Secret, Recorded: uint32(len(content))}
	r.Write(append(note.Bytes(), content...))
	r.send(2, replay.Data, back, "here is issued-later")

	all := r.read(t, Reader{})
	if len(all) != 2 || all[0].Excerpt != "your token is {formed:.token}" || all[1].Excerpt != "here is {formed:.token}" {
		t.Errorf("got %+v", all)
	}
}
