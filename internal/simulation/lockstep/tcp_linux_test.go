package lockstep_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// The same server must see the same errors in simulation and on Linux.
func TestHowAPeerNoticesThatANodeIsGone(t *testing.T) {
	const (
		never    = ""
		timedOut = "connection timed out"
		reset    = "connection reset|broken pipe"
	)
	testtier.System(t)
	inBothRuntimes(t, func(t *testing.T, runtimeFlag string) {
		for name, want := range map[string]map[string]string{
			"kill:n1":      {"idle": "EOF", "keep-alive": "EOF", "sender": reset, "user timeout": reset},
			"unplug:n1":    {"idle": never, "keep-alive": timedOut, "sender": reset, "user timeout": timedOut},
			"partition:n1": {"idle": never, "keep-alive": timedOut, "sender": never, "user timeout": timedOut},
		} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				log := plan{
					server: "idler {name}", flags: runtimeFlag + " --nodes 2 --time-limit 5s --rate 5 --no-contract --op-timeout 500ms",
					schedule: []string{fault(name, 500*time.Millisecond, 2800*time.Millisecond)},
				}.run(t).log(t, "n2")

				for connection, err := range want {
					hasEnded := strings.Contains(log, " "+connection+": ")
					if hasEnded != (err != never) || hasEnded && !regexp.MustCompile(" "+connection+": .*("+err+")").MatchString(log) {
						t.Errorf("the connection %q must end with %q:\n%s", connection, err, log)
					}
				}
			})
		}
	})
}
