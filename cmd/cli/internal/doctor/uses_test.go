package doctor

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/text/remedy"
)

func TestEachUseThatDoesNotWorkHasItsFix(t *testing.T) {
	const directory Check = "directory"
	for _, host := range []struct {
		name             string
		failed           []Check
		usesNativeImages bool
		want             string // for each use, its mark and the check whose advice it gives
	}{
		{"Linux with Docker", nil, false, "✓ ✓ ✓"},
		{"Linux without Docker", []Check{docker}, true, "✓ ✓ ✓"},
		{"a wrong DOCKER_HOST", []Check{docker}, false, "!docker ✓ !docker"},
		{"an engine that starts no container", []Check{sandbox}, false, "!sandbox ✓ !sandbox"},
		{"Podman", []Check{names}, false, "!names ✓ ✓"},
		{"Podman without namespaces", []Check{goServers, anyServer, namespaces, names}, false, "!namespaces ✗namespaces !any server"},
		{"neither runtime", []Check{goServers, anyServer, namespaces, sandbox}, false, "✗namespaces ✗namespaces ✗namespaces"},
		{"Linux without Go", []Check{goServers}, false, "✓ !go servers ✓"},
		{"arm64", []Check{anyServer}, false, "✓ !any server !any server"},
		{"a Mac", []Check{virtual, goServers, anyServer, namespaces}, false, "!namespaces ✗simulation !simulation"},
		{"a default container", []Check{goServers, anyServer, namespaces, docker}, false, "✗namespaces ✗namespaces ✗namespaces"},
		{"a full disk", []Check{directory}, false, "✗directory ✗directory ✗directory"},
	} {
		r := Report{usesNativeImages: host.usesNativeImages}
		for _, what := range []Check{directory, virtual, goServers, anyServer, namespaces, docker, sandbox, names} {
			f := Finding{What: what, Minor: what != directory, Advice: remedy.Plain(string(what))}
			if slices.Contains(host.failed, what) {
				f.Err = errors.New("failed")
			}
			if what != sandbox || r.works(docker) {
				r.Findings = append(r.Findings, f)
			}
		}
		r.dropUnusableAdvice()

		var uses []string
		for _, use := range r.Uses() {
			uses = append(uses, marks[use.Support]+use.Fix.String())
		}
		if got := strings.Join(uses, " "); got != host.want {
			t.Errorf("%s: got %q, want %q", host.name, got, host.want)
		}
	}
}

func TestTheNativeRuntimeIsAdvisedOnlyIfItWorks(t *testing.T) {
	failure := errors.New("failed")
	for _, what := range []Check{sandbox, names} {
		for namespacesErr, want := range map[error]string{nil: "use native", failure: ""} {
			r := Report{Findings: []Finding{
				{What: namespaces, Err: namespacesErr},
				{What: what, Err: failure, Advice: remedy.Plain("use native")},
			}}
			r.dropUnusableAdvice()
			if got := r.fixOf(what).String(); got != want {
				t.Errorf("%s, with the namespace error %v: got the advice %q, want %q", what, namespacesErr, got, want)
			}
		}
	}
}
