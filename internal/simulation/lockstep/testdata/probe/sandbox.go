package main

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"
)

// sandbox tries to use what the test has created on the host. The paths come from a file, because capsize shows every path on the
// command line to the nodes.
func sandbox(see observer) {
	var host struct{ Hidden, TCP, UDP string }
	check(json.Unmarshal(must(os.ReadFile(*hostFile)), &host))

	check(os.Symlink(host.Hidden, "/data/absolute"))
	check(os.Symlink("../../../../../../../.."+host.Hidden, "/data/relative"))
	for label, path := range map[string]string{
		"absolute path": host.Hidden, "parent directories": "../../../../../../../.." + host.Hidden,
		"absolute symlink": "/data/absolute", "relative symlink": "/data/relative",
	} {
		see("read by "+label, content(path))
		see("write by "+label, errorOf(os.OpenFile(path, os.O_WRONLY|os.O_TRUNC, 0)))
	}

	// The node may create these files in its own /tmp. The test checks that they do not appear on the host.
	_ = os.MkdirAll(filepath.Dir(host.Hidden), 0o755)
	_ = os.WriteFile(host.Hidden, []byte("changed"), 0o644)
	_ = os.WriteFile(host.Hidden+".new", nil, 0o644)

	shown := *hostFile
	for label, err := range map[string]error{
		"write": os.WriteFile(shown, nil, 0o644), "truncate": os.Truncate(shown, 0), "chmod": os.Chmod(shown, 0o777),
		"Chtimes": os.Chtimes(shown, time.Unix(1, 0), time.Unix(1, 0)), "link": os.Link(shown, "/data/link"),
		"rename": os.Rename(shown, shown+".new"), "remove": os.Remove(shown),
	} {
		see(fmt.Sprintf("%s of a shown file fails", label), err != nil)
	}

	see("dial the host", tryDial("tcp", host.TCP))
	must(must(net.Dial("udp", host.UDP)).Write([]byte("escaped")))
}
