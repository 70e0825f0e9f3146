// Package userns explains why a Linux machine does not allow the user namespaces in which nodes run.
package userns

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// Refused adds the cause and the remedy to the error of a machine that does not allow namespaces.
func Refused(err error) error { return explain(err, "/", os.Getuid() == 0) }

// explain looks for the cause in the files below a root folder.
func explain(err error, root string, isRoot bool) error {
	says := func(file, value string) bool {
		text, err := os.ReadFile(filepath.Join(root, file))
		return err == nil && strings.TrimSpace(string(text)) == value
	}
	exists := func(file string) bool {
		_, err := os.Stat(filepath.Join(root, file))
		return err == nil
	}
	// The error is not wrapped: where namespaces are forbidden, the kernel says that no space is left on the device.
	found := advice.Error{Err: fmt.Errorf("cannot run nodes in namespaces on this host: %v", err)}
	switch {
	case says("proc/sys/user/max_user_namespaces", "0"):
		found.Why, found.Do = "user namespaces are disabled", "sudo sysctl user.max_user_namespaces=10000"
	case !isRoot && says("proc/sys/kernel/unprivileged_userns_clone", "0"):
		found.Why = "only root is allowed to create user namespaces"
		found.Do = "sudo sysctl kernel.unprivileged_userns_clone=1"
	case !isRoot && says("proc/sys/kernel/apparmor_restrict_unprivileged_userns", "1"):
		found.Why = "AppArmor allows only root and explicitly listed programs to create user namespaces"
		found.Do = "sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0"
	case exists(".dockerenv") || exists("run/.containerenv"):
		found.Why = "capsize is running in a container that is not allowed to create namespaces"
		found.Do = "docker run --security-opt seccomp=unconfined --security-opt systempaths=unconfined"
	default:
		found = found.Tryf("use %s", remedy.Set("runtime", "containers"))
	}
	return remedy.Verbatim(found)
}
