package virtual

import (
	"context"
	"errors"
	"io"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// content reads a whole file.
func contentOf(t *testing.T, d *Disk, name string) string {
	t.Helper()
	f, err := d.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(f)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestAKillLosesWhatWasNotSynced, and nothing else does.
func TestAKillLosesWhatWasNotSynced(t *testing.T) {
	for _, killed := range []bool{true, false} {
		d := newDisk(0, 0)
		write := func(name, text string, sync bool) *File {
			f, _ := d.Open(name)
			_, err := io.WriteString(f, text)
			if sync {
				err = errors.Join(err, f.Sync())
			}
			if err != nil {
				t.Fatal(err)
			}
			return f
		}
		log := write("log", "safe", true)
		write("log", " lost", false)
		write("cut", "long text", true)
		short, _ := d.Open("cut")
		if err := errors.Join(short.Truncate(4), d.Remove("nothing")); err == nil {
			t.Error("a file that does not exist was removed")
		}
		write("cut", "!", false)
		write("fresh", "never synced", false)
		write("old", "1", true)
		write("new", "2", true)
		if err := d.Rename("new", "old"); err != nil {
			t.Error(err)
		}
		next := d.replace(killed)
		if _, err := io.WriteString(log, "from the grave"); err != nil || log.Sync() != nil {
			t.Errorf("a dead disk complains: %v", err)
		}
		want := map[string]string{"log": "safe lost", "cut": "long!", "fresh": "never synced", "old": "2", "new": ""}
		if killed {
			want = map[string]string{"log": "safe", "cut": "long text", "fresh": "", "old": "2", "new": ""}
		}
		for name, text := range want {
			if got := contentOf(t, next, name); got != text {
				t.Errorf("killed %t: %s holds %q, expected %q", killed, name, got, text)
			}
		}
	}
}

func TestASyncTakesTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk(0, time.Second)
		f, _ := d.Open("x")
		_, _ = io.WriteString(f, "before")
		began := time.Now()
		go func() { _, _ = io.WriteString(f, " meanwhile") }()
		if err := f.Sync(); err != nil || time.Since(began) != time.Second {
			t.Errorf("%v after %s", err, time.Since(began))
		}
		if got := contentOf(t, d.replace(true), "x"); got != "before" && got != "before meanwhile" {
			t.Errorf("after the sync: %q", got)
		}
	})
}

func TestAFullDiskTakesOnlyWhatFits(t *testing.T) {
	d := newDisk(10, 0)
	f, _ := d.Open("x")
	if n, err := io.WriteString(f, strings.Repeat("x", 12)); n != 10 || !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("%d bytes, %v", n, err)
	}
	if err := f.Truncate(4); err != nil || d.space() != 6 {
		t.Errorf("%v, %d free", err, d.space())
	}

	d.limit = 1 << 20
	d.fill()
	if n, err := f.Write(make([]byte, 5000)); n != 4096-4 || !errors.Is(err, syscall.ENOSPC) || d.refused != 2 {
		t.Errorf("a write beyond the last block: %d bytes, %v, %d refusals", n, err, d.refused)
	}
	if _, err := io.WriteString(f, "x"); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("a write to a full disk: %v", err)
	}
	d.unfill()
	if _, err := io.WriteString(f, "x"); err != nil {
		t.Error(err)
	}
}

// TestHowNodesEnd: by a fault, by an error, by a panic, and by Exit.
func TestHowNodesEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var events []string
		end := make(chan string)
		c, err := Start(t.Context(), harness.Env{Nodes: 1, Event: func(e harness.Event) {
			events = append(events, string(e.Kind)+" "+strings.Split(e.Text, "\n")[0])
		}}, Spec{Serve: func(ctx context.Context, m *Machine) error {
			if _, err := m.Listen("tcp", ":1"); err != nil {
				return err
			}
			select {
			case how := <-end:
				switch how {
				case "panic":
					panic("in the engine room")
				case "exit":
					m.Exit(errors.New("no term"))
					<-ctx.Done()
				}
				return errors.New(how)
			case <-ctx.Done():
				return nil
			}
		}})
		if err != nil {
			t.Fatal(err)
		}
		n := c.nodes[0]
		for _, how := range []string{"error", "panic", "exit"} {
			end <- how
			synctest.Wait()
			if s, _ := n.ProcessState(t.Context()); s.State != harness.Dead || !s.ByItself {
				t.Errorf("%s: %+v", how, s)
			}
			_ = n.Restart(t.Context())
		}
		_ = n.Terminate(t.Context())
		if s, _ := n.ProcessState(t.Context()); s.State != harness.Dead || s.ByItself {
			t.Errorf("terminated: %+v", s)
		}
		if err := c.Stop(t.Context()); err != nil || n.Restart(t.Context()) == nil {
			t.Errorf("stopped: %v", err)
		}
		want := "started ,crashed error,started ,crashed panic: in the engine room,started ,crashed no term,started ,stopped terminated"
		if got := strings.Join(events, ","); got != want {
			t.Errorf("the events are\n%s, expected\n%s", got, want)
		}
	})
}

func TestStartFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, serve := range []func(context.Context, *Machine) error{
			func(context.Context, *Machine) error { return errors.New("no licence") },
			func(ctx context.Context, _ *Machine) error { <-ctx.Done(); return nil },
		} {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			if _, err := Start(ctx, harness.Env{Nodes: 2}, Spec{Serve: serve}); err == nil || !strings.Contains(err.Error(), "n1") {
				t.Errorf("a cluster that does not listen has started: %v", err)
			}
		}
	})
}
