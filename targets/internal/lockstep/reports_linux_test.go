//go:build amd64 || arm64

package lockstep

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func TestTheExcerptOfASpinShowsTheTopOfTheStack(t *testing.T) {
	stack := "goroutine 7 [running]:\nmain.spin()\n\tmain.go:10\n" + strings.Repeat("main.caller()\n\tmain.go:20\n", 100)
	log := spinHeading + stack + spinFailure([]byte(stack))
	if excerpt := harness.Excerpt(log); !strings.Contains(excerpt, "main.spin()") {
		t.Errorf("the excerpt lacks the spinning function:\n%s", excerpt)
	}
}
