package containers

import "testing"

func TestADiskThatWasNotPropagatedIsRecognized(t *testing.T) {
	const root = "fuse-overlayfs / fuse.fuse-overlayfs rw 0 0\n"
	for mounts, want := range map[string]bool{
		"capsize /data fuse rw,nosuid 0 0": true,
		"tmpfs /data tmpfs rw,nosuid 0 0":  false,
		"":                                 false,
	} {
		if isFUSE(root+mounts, dataFolder) != want {
			t.Errorf("%q should give %t", mounts, want)
		}
	}
}
