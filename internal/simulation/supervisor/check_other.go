//go:build !linux || !amd64

package supervisor

import (
	"fmt"
	"runtime"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Check returns why this machine cannot supervise programs.
func Check() error {
	unsupported := advice.Error{
		Err: fmt.Errorf("programs other than Go servers can be simulated only on Linux x86-64, not on %s/%s", runtime.GOOS, runtime.GOARCH),
	}
	switch {
	case runtime.GOOS == "linux":
		return unsupported.Tryf("use %s", remedy.Set("runtime", "native"))
	case runtime.GOARCH == "amd64":
		return unsupported.Tryf("%s", remedy.UseLinux())
	}
	return unsupported.Tryf("use %s, and %s", remedy.Set("runtime", "native"), remedy.UseLinux())
}
