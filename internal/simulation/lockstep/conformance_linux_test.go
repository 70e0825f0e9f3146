package lockstep_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

var threeNodes = []string{"n1", "n2", "n3"}

// To compare another release of Go, run this test with GOTOOLCHAIN set.
func TestSimulatedNodesObserveTheSameAsNativeNodes(t *testing.T) {
	testtier.System(t)
	const minObservations = 500
	cert, key := certificate(t)
	probe := fmt.Sprintf("probe -name {name} -nodes {all:{name}} -cert %s -key %s", cert, key)
	native := plan{server: probe, flags: "--nodes 3 --start-timeout 3m --time-limit 500ms --runtime native"}.run(t)

	inBothSimulators(t, func(t *testing.T, isSupervised bool) {
		simulated := plan{server: probe, flags: "--nodes 3 --start-timeout 3m", isSupervised: isSupervised}.run(t)
		wantSameObservations(t, simulated, native, minObservations)
		simulated.wantVerdict(t, harness.Valid)
	})
}

func TestSupervisedProcessesObserveTheSameAsNativeOnes(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	const minObservations = 60
	p := plan{server: "store", isSupervised: true, before: executableOf(t, "cprobe"), flags: "--time-limit 500ms"}
	simulated := p.run(t)
	p.flags += " --runtime native"
	wantSameObservations(t, simulated, p.run(t), minObservations)

	// The probe observes what abort does in a child process.
	if found := simulated.results.Findings; len(found) != 1 || !strings.HasSuffix(found[0].Summary, "cprobe died of SIGABRT") {
		t.Errorf("the findings are %+v", found)
	}
}

func wantSameObservations(t *testing.T, simulated, native outcome, least int) {
	t.Helper()
	for _, node := range native.Info.Nodes {
		want := observations(t, "native "+node, native.log(t, node))
		got := observations(t, "simulated "+node, simulated.log(t, node))
		if len(want) < least {
			t.Errorf("%s made %d observations, want at least %d", node, len(want), least)
		}
		compareObservations(t, node, got, want)
	}
	for _, e := range slices.Concat(simulated.events(harness.Unsimulated), simulated.events(harness.CallRefused)) {
		t.Errorf("%s\n%s", e.Text, e.Log)
	}
}

// observations returns the probe's observations by label.
func observations(t *testing.T, source, log string) map[string]string {
	t.Helper()
	found := map[string]string{}
	for line := range strings.Lines(log) {
		line = strings.TrimSuffix(line, "\n")
		if strings.HasPrefix(line, "probe failed") || strings.Contains(line, "--- FAIL") {
			t.Errorf("%s: %s", source, line)
		}
		observation, ok := strings.CutPrefix(line, "observed ")
		if !ok {
			continue
		}
		label, value, _ := strings.Cut(observation, " = ")
		if _, twice := found[label]; twice {
			t.Errorf("%s: the probe uses the label %q twice", source, label)
		}
		found[label] = value
	}
	if !strings.Contains(log, "probe finished") {
		t.Fatalf("%s: the probe did not finish; its log ends with\n%s", source, log[max(0, len(log)-3000):])
	}
	return found
}

func compareObservations(t *testing.T, node string, got, want map[string]string) {
	t.Helper()
	all := maps.Clone(want)
	maps.Copy(all, got)
	for _, label := range slices.Sorted(maps.Keys(all)) {
		gotValue, isThere := got[label]
		wantValue, isWanted := want[label]
		switch {
		case !isThere:
			t.Errorf("%s: %s is missing, want %s", node, label, wantValue)
		case !isWanted:
			t.Errorf("%s: %s = %s is unexpected", node, label, gotValue)
		case gotValue != wantValue:
			t.Errorf("%s: %s\n\t got %s\n\twant %s", node, label, gotValue, wantValue)
		}
	}
}

// certificate returns the files of a self-signed certificate that is valid only for a few days around the real date.
func certificate(t *testing.T) (certFile, keyFile string) {
	t.Helper()
	const margin = 48 * time.Hour
	private := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{DNSNames: threeNodes, NotBefore: time.Now().Add(-margin), NotAfter: time.Now().Add(margin)}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	if err != nil {
		t.Fatal(err)
	}
	key, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	return writeFile(t, "cert.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})),
		writeFile(t, "key.pem", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
}

func TestTheDateIsFixedUnlessItIsTuned(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	for flags, want := range map[string]string{"": "2026/01/01 ", "--tuning date=2031-05-06": "2031/05/06 "} {
		if log := (plan{server: "store", flags: flags}).run(t).log(t, "n1"); !strings.HasPrefix(log, want) {
			t.Errorf("with flags %q, the log does not start with %q:\n%s", flags, want, log)
		}
	}
}
