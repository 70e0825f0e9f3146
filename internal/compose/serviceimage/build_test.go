package serviceimage

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

func TestABuildRefersToTheImageOfItsBaseForTheSamePlatform(t *testing.T) {
	base := &project.Build{Context: "/base"}
	derived := &project.Build{Context: "/derived", Bases: map[string]*project.Build{"parent": base}}
	arm := project.Platform{OS: "linux", Architecture: "arm64"}

	got := strings.Join(buildArgs(derived, arm), " ")
	if want := "--platform linux/arm64 --build-context parent=docker-image://" + builtName(base, arm) + " /derived"; !strings.HasSuffix(got, want) {
		t.Errorf("got %s, want it to end with %s", got, want)
	}
	if builtName(base, arm) == builtName(base, project.Platform{}) {
		t.Error("the images for two platforms have the same name")
	}
}
