package runner

import (
	"bytes"
	"encoding/json"
	"io"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compose"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
)

// RecordVirtual records the simulation whose plan it reads, in the process that [Resolved.VirtualChild] describes. Nothing may happen
// before that starts a thread, such as listening for signals: each thread takes a random number.
func (r *Runner) RecordVirtual(stdin io.Reader) error {
	input, err := io.ReadAll(stdin)
	if err != nil {
		return err
	}
	p, err := decodeInput(input)
	if err != nil {
		return err
	}
	test, _, _, err := r.Parts.Resolve(p)
	if err != nil {
		return err
	}
	virtualtime.Record(new(testing.T), test)
	return nil
}

// VirtualChild says how to start the process that records the run in virtual time.
func (run Resolved) VirtualChild() (virtualtime.Child, error) {
	p, err := run.Plan.Planned(run.Test)
	if err != nil {
		return virtualtime.Child{}, err
	}
	input, err := encodeInput(recordingPlan(p, run.Test))
	return virtualtime.Child{Input: input}, err
}

// digestSeparator precedes the digest of a Compose project in the input of a recording process. The text of a plan never contains it.
const digestSeparator = "\x00"

// encodeInput returns the input of the process that records a plan.
func encodeInput(p plans.Plan) ([]byte, error) {
	if !p.IsCompose() {
		return p.Text(), nil
	}
	digest, err := compose.DigestOf(p)
	if err != nil {
		return nil, err
	}
	encoded, err := json.Marshal(digest)
	return slices.Concat(p.Text(), []byte(digestSeparator), encoded), err
}

// decodeInput returns the plan to record, unless its Compose project has changed since the parent process loaded it.
func decodeInput(input []byte) (plans.Plan, error) {
	text, encoded, _ := bytes.Cut(input, []byte(digestSeparator))
	p, err := plans.Parse(text, "the plan")
	if err != nil || !p.IsCompose() {
		return p, err
	}
	var digest compose.Digest
	if err := json.Unmarshal(encoded, &digest); err != nil {
		return p, err
	}
	return p, digest.Verify(p)
}

// recordingPlan removes from a plan what only this process needs, so that the recording process gets the same input with and
// without it. The environment variables reach that process through its environment, unless the nodes are separate processes.
func recordingPlan(p plans.Plan, test harness.Test) plans.Plan {
	p = p.WithVersionsOf(test.Servers) // as when the run is reproduced
	p.FailFast = false
	if _, builds := test.Target.(harness.Builder); !builds {
		p.Env = nil
	}
	p.Build = ""
	p.Expect = ""
	p.Keep = nil
	p.SecretsFrom = ""
	p.Program = ""
	p.Require = ""
	if slices.Contains(test.Require.Guarantees, harness.Converges) { // it adds final reads
		p.Require = string(harness.Converges)
	}
	return p
}
