package containers

import (
	"errors"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/runtimes/images"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestErrorsAboutTheImageOfARoleNameNoFlag(t *testing.T) {
	missing := advice.Error{Err: images.NotFoundError{Image: "shop"}}.Because(errors.New("no registry")).Try("use --image")
	for role, want := range map[string]string{"": "--image", "db": "role db"} {
		_, unknownProcess := readOverrides(nodes.Role{Name: role, Image: "proxy=shop"}, []nodes.Process{{Name: "server"}})
		twoVersions := Target{Title: "etcd", version: "3.5.0"}.selectImage(&harness.Env{Image: "shop"}, role)

		for _, err := range []error{imageErrorOf(role, missing), unknownProcess, twoVersions} {
			if err == nil || !strings.Contains(err.Error(), want) || role != "" && strings.Contains(err.Error(), "--image") {
				t.Errorf("in the role %q, got %v", role, err)
			}
		}
	}
}
