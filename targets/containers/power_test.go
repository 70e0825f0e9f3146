package containers_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/containers"
)

// heartbeater is a service that keeps sending to n2, and logs when its connection is established and when it breaks.
const heartbeater = "heartbeater"

func sendHeartbeats(ctx context.Context, _ []string, _ func(string)) error {
	listener, err := net.Listen("tcp", fmt.Sprint(":", visitPort)) // the kernel buffers the heartbeats, so nothing has to read them
	if err != nil {
		return err
	}
	defer func() { _ = listener.Close() }()

	for harness.Wait(ctx, 10*time.Millisecond) {
		conn, err := net.Dial("tcp", fmt.Sprint("n2:", visitPort))
		if err != nil {
			continue
		}
		fmt.Println("connected")
		for err == nil && harness.Wait(ctx, time.Millisecond) {
			_, err = conn.Write([]byte{0})
		}
		fmt.Println("broken:", err)
		_ = conn.Close()
	}
	return nil
}

// A server that noticed could still sync its data, as RabbitMQ does when it finds itself in a minority.
func TestAServerDoesNotNoticeItsOwnPowerLoss(t *testing.T) {
	t.Parallel()
	cluster := startSpec(t, 2, serving(heartbeater), containers.Start)
	n1, n2 := cluster.Members()[0], cluster.Members()[1]
	timesLogged := func(word string) int {
		t.Helper()
		log, err := cluster.Logs(t.Context(), n1.Name())
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = log.Close() }()
		text, err := io.ReadAll(log)
		if err != nil {
			t.Fatal(err)
		}
		return strings.Count(string(text), word)
	}

	until(t, "n1 has connected", func() bool { return timesLogged("connected") == 1 })
	if err := n1.PowerOff(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := n1.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	until(t, "n1 has connected again", func() bool { return timesLogged("connected") == 2 })
	if timesLogged("broken") > 0 {
		t.Fatal("n1 saw its connection break before it was killed")
	}

	if err := n2.Kill(t.Context()); err != nil {
		t.Fatal(err)
	}
	until(t, "n1 has noticed the kill of its peer", func() bool { return timesLogged("broken") > 0 })
}
