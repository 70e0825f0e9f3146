//go:build !linux || !amd64

package supervisor

import (
	"fmt"
	"runtime"

	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// Check returns why this machine cannot supervise programs.
func Check() error {
	return advice.Error{
		Err: fmt.Errorf("programs other than Go servers can be simulated only on Linux x86-64, not on %s/%s", runtime.GOOS, runtime.GOARCH),
	}.Tryf("use %s", remedy.Set("runtime", "native"))
}
