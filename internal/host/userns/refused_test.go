package userns

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// TestRefusalNamesTheRemedy has the files by which machines can be told apart.
func TestRefusalNamesTheRemedy(t *testing.T) {
	for _, machine := range []struct {
		name, file, content string
		isRoot              bool
		remedy              string
	}{
		{"no namespaces", "proc/sys/user/max_user_namespaces", "0\n", true, "sudo sysctl user.max_user_namespaces=10000"},
		{"Debian's switch", "proc/sys/kernel/unprivileged_userns_clone", "0\n", false,
			"sudo sysctl kernel.unprivileged_userns_clone=1"},
		{"AppArmor", "proc/sys/kernel/apparmor_restrict_unprivileged_userns", "1\n", false,
			"sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0"},
		{"AppArmor, permanently", "proc/sys/kernel/apparmor_restrict_unprivileged_userns", "1\n", false,
			`profile capsize "/usr/bin/capsize" flags=(unconfined) { userns, }`},
		{"AppArmor and root", "proc/sys/kernel/apparmor_restrict_unprivileged_userns", "1\n", true,
			"use --runtime containers"},
		{"a container of Docker", ".dockerenv", "", true,
			"--security-opt apparmor=unconfined"},
		{"a container of Podman", "run/.containerenv", "", false, "--security-opt seccomp=unconfined"},
		{"something else", "proc/sys/user/max_user_namespaces", "96355\n", false, "use --runtime containers, or "},
	} {
		t.Run(machine.name, func(t *testing.T) {
			root, cause := t.TempDir(), syscall.ENOSPC
			file := filepath.Join(root, machine.file)
			if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(file, []byte(machine.content), 0o600); err != nil {
				t.Fatal(err)
			}
			err := host{root: root, isRoot: machine.isRoot, executable: "/usr/bin/capsize"}.explain(cause)
			for _, part := range []string{cause.Error(), machine.remedy} {
				if !strings.Contains(err.Error(), part) {
					t.Errorf("the error is\n%v\nand lacks %q", err, part)
				}
			}
			if errors.Is(err, cause) {
				t.Error("the error would be taken for that of a full disk")
			}
		})
	}
}
