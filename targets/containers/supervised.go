package containers

import (
	"cmp"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/targets/internal/lockstep"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// isSupervised reports whether the virtual runtime runs the installed server. A selected version exists only as an image.
func (t Target) isSupervised() bool {
	return t.Package == "" && t.version == "" && t.Virtual
}

// findInstalled returns the installed server for the virtual runtime.
func (t Target) findInstalled() (harness.Servers, error) {
	var supervision harness.Supervision
	var dirs []string
	for _, p := range t.Spec.Processes(nodes.Member{Name: "n1", Names: []string{"n1"}}) {
		if p.Image == nodes.Sandbox {
			continue
		}
		for _, name := range slices.Concat(p.Runs, p.Command[:1]) {
			path, err := exec.LookPath(name)
			if err != nil {
				return nil, advice.Error{
					Err: fmt.Errorf("cannot simulate %s, because %s is not installed on this host", t.Title, name),
				}.Tryf("install %s, add its directory to PATH, or use %s", name, remedy.Set("runtime", "containers"))
			}

			supervision.Program = cmp.Or(supervision.Program, path)
			supervision.Shown = append(supervision.Shown, path)
			if dir := filepath.Dir(path); !slices.Contains(dirs, dir) {
				dirs = append(dirs, dir)
			}
		}
	}
	supervision.SearchPath = strings.Join(append(dirs, "/usr/sbin:/usr/bin:/sbin:/bin"), ":")

	server, err := lockstep.Supervised(harness.Executable{}, supervision)
	return harness.Servers{"": server}, err
}

// specWith returns the Spec for what Build has returned, which may be zero.
func (t Target) specWith(server harness.Executable) nodes.Spec {
	if server.Supervision != nil {
		return t.Spec.WithSupervision(*server.Supervision)
	}
	return t.Spec.WithServer(server.Path)
}
