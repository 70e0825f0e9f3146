package compose

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// releasedDir has what earlier releases left. See "Compatibility and releases" in CONTRIBUTING.md.
const releasedDir = root + "/cmd/cli/testdata/released"

// releasedInput is a line of inputs.yaml, whose first comment describes the keys.
type releasedInput struct {
	Release string   `yaml:"release"`
	Exit    int      `yaml:"exit"`
	Dir     string   `yaml:"dir"`
	Run     string   `yaml:"run"`
	Images  []string `yaml:"images"`
	Prints  []string `yaml:"prints"`
}

func releasedInputs(t *testing.T) (inputs []releasedInput) {
	t.Helper()
	testtier.Checkout(t, root)
	text, err := os.ReadFile(filepath.Join(releasedDir, "inputs.yaml"))
	if err == nil {
		err = yaml.Load(text, &inputs, yaml.WithKnownFields())
	}
	if err != nil {
		t.Fatal(err)
	}
	return inputs
}

func TestTheLatestReleaseHasInputs(t *testing.T) {
	inputs := releasedInputs(t)
	latest := capsizetest.ReadFile(t, root+"/.ci/released")[:7]
	if !slices.ContainsFunc(inputs, func(in releasedInput) bool { return in.Release == latest }) {
		t.Errorf(`inputs.yaml has no line for the release %s: see "Compatibility and releases" in CONTRIBUTING.md`, latest)
	}
}

// The inputs run one at a time, because some of them start real clusters.
func TestReleasedInputsKeepTheirExitCodes(t *testing.T) {
	if testing.Short() {
		t.Skip("runs whole commands")
	}
	for _, in := range releasedInputs(t) {
		_, arguments, _ := strings.Cut(in.Run, "capsize ") // a command may first prepare its files
		t.Run(in.Release+" "+arguments, func(t *testing.T) {
			w := newWorkspace(t, filepath.Join(releasedDir, in.Dir), in.Images...)
			w.env = append(w.env, "CAPSIZE_ALLOW_COMMAND=true")
			w.expect(in.Run, in.Exit, in.Prints...)
		})
	}
}
