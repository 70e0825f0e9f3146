// Package userns tests whether a Linux machine allows the user namespaces in which nodes run, and explains why it does not.
package userns

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

// Refused adds the cause and the remedy to the error of a machine that does not allow namespaces, or mounts in them.
func Refused(err error) error { return thisHost().explain(err) }

// IsConfined reports whether capsize runs in a container that the user has started, whose options are then the likely cause of a refusal.
func IsConfined() bool { return thisHost().isConfined() }

// host is a machine whose settings can be read below a root directory.
type host struct {
	root       string
	isRoot     bool
	executable string
}

func thisHost() host {
	executable, _ := os.Executable() // without it, no AppArmor profile is offered
	return host{root: "/", isRoot: os.Getuid() == 0, executable: executable}
}

// appArmorSetting lets a process create a user namespace, but not mount anything in it. Ubuntu enables it.
const appArmorSetting = "kernel.apparmor_restrict_unprivileged_userns"

// unconfinedContainer lifts what forbids namespaces, mounts, a new /proc and the disks' FUSE, in that order.
const unconfinedContainer = `docker run --security-opt seccomp=unconfined \` + remedy.NextLine +
	`  --security-opt apparmor=unconfined \` + remedy.NextLine +
	`  --security-opt systempaths=unconfined --device /dev/fuse ...`

func (h host) explain(err error) error {
	// The error is not wrapped: where namespaces are forbidden, the kernel says that no space is left on the device.
	found := advice.Error{Err: fmt.Errorf("cannot run nodes in namespaces on this host: %v", err)}
	switch {
	case h.sysctl("user.max_user_namespaces") == "0":
		found.Why = "user namespaces are disabled"
		found.Do = h.setSysctl("user.max_user_namespaces=10000")
	case !h.isRoot && h.sysctl("kernel.unprivileged_userns_clone") == "0":
		found.Why = "only root is allowed to create user namespaces"
		found.Do = h.setSysctl("kernel.unprivileged_userns_clone=1")
	case (!h.isRoot || h.isContainer()) && h.sysctl(appArmorSetting) == "1": // root in a container lacks CAP_SYS_ADMIN
		found.Why = "AppArmor allows only root and explicitly listed programs to use user namespaces"
		found.Do = h.setSysctl(appArmorSetting+"=0") + h.orAddProfile()
	case h.isConfined():
		found.Why = "capsize is running in a container, which by default may not create namespaces or mount file systems"
		found.Do = unconfinedContainer
	default:
		return found.Tryf("use %s, or %s", remedy.Set("runtime", "containers"), remedy.UseLinux())
	}
	return remedy.Verbatim(found)
}

// setSysctl returns the advice to change a setting of the kernel, which a container shares with its host.
func (h host) setSysctl(assignment string) string {
	command := "sudo sysctl " + assignment
	switch {
	case h.isConfined():
		return command + remedy.NextLine + "on the container's host, and start the container with:" + remedy.NextLine + unconfinedContainer
	case h.isContainer():
		return command + remedy.NextLine + "on the machine that runs Docker"
	}
	return command
}

// orAddProfile offers a profile for this executable, unless its path is temporary, as with go run, or is no literal for AppArmor.
func (h host) orAddProfile() string {
	if h.isContainer() || h.executable == "" || strings.Contains(h.executable, "go-build") || strings.ContainsAny(h.executable, `"\*?[]{}^@`) {
		return ""
	}
	profile := `abi <abi/4.0>, profile capsize "` + h.executable + `" flags=(unconfined) { userns, }`
	return remedy.NextLine + "That lasts until the next reboot. To allow only capsize, permanently:" +
		remedy.NextLine + "echo " + shell.Quote(profile) + " |" +
		remedy.NextLine + "  sudo tee /etc/apparmor.d/capsize | sudo apparmor_parser -r"
}

// sysctl returns "" for a setting that the kernel does not have.
func (h host) sysctl(name string) string {
	value, _ := os.ReadFile(filepath.Join(h.root, "proc/sys", strings.ReplaceAll(name, ".", "/")))
	return strings.TrimSpace(string(value))
}

func (h host) isContainer() bool {
	for _, marker := range []string{".dockerenv", "run/.containerenv"} {
		if _, err := os.Stat(filepath.Join(h.root, marker)); err == nil {
			return true
		}
	}
	return false
}

func (h host) isConfined() bool { return h.isContainer() && !cmdline.IsInDocker() }
