package compose

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/imagename"
	"github.com/capsize-dev/capsize/internal/testing/imagefacts"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// TestStandInsDifferOnlyForAReason is in this package because .ci/run builds the stand-ins that belong to no datastore for it.
func TestStandInsDifferOnlyForAReason(t *testing.T) {
	recipes, err := imagefacts.Recipes(testtier.ModuleRoot())
	if err != nil {
		t.Fatal(err)
	}
	for _, recipe := range recipes {
		record, err := recipe.Read()
		if err != nil {
			t.Fatal(err)
		}
		if record.Image == "" {
			continue
		}

		t.Run(recipe.Name(), func(t *testing.T) {
			if datastore := recipe.Datastore(); datastore != "" {
				testtier.Datastore(t, datastore)
			} else {
				testtier.System(t)
			}
			standIn, err := record.Observe(t.Context(), imagename.StandIn(recipe.Name()))
			if err != nil {
				t.Fatalf("%v\nbuild the stand-in with .ci/images %s", err, recipe.Name())
			}
			for _, problem := range record.Compare(standIn) {
				t.Errorf("%s: %s", filepath.Base(recipe.FactsFile()), problem)
			}
		})
	}
}

// idiomsLog is the output of testdata/idioms/probe/idioms.sh. Its arguments are the IDs of the first user and of the account "store".
const idiomsLog = `ip address: 10.231.83.9 eth0
ip of one interface: 10.231.83.9 eth0
ip of the global scope: eth0
ip link: link/loopback
ip of a missing interface: fails
busybox ip address: 10.231.83.9 eth0
busybox ip of one interface: 10.231.83.9 eth0
busybox ip of the global scope: eth0
busybox ip link: link/loopback
busybox ip of a missing interface: fails
hostname -i: 10.231.83.9
busybox hostname -i: 10.231.83.9
ps: sh
free: 1
numactl: started
own output: opened
first user: %[1]d
gosu: %[2]d
setpriv: %[2]d
musl getifaddrs: 127.0.0.1 lo
musl getifaddrs: 10.231.83.9 eth0
musl if_nameindex: eth0
musl getaddrinfo: own 10.231.83.9
musl own output: opened
musl setuid: %[2]d
`

func TestTheIdiomsOfEntrypointsWorkInEveryRuntime(t *testing.T) {
	const onlyUser = 1000 // outside containers, as docs/projects.md says
	for runtime, want := range map[string]string{
		harness.ContainerRuntime: fmt.Sprintf(idiomsLog, 0, 999),
		harness.NativeRuntime:    fmt.Sprintf(idiomsLog, onlyUser, onlyUser),
		harness.VirtualRuntime:   fmt.Sprintf(idiomsLog, onlyUser, onlyUser),
	} {
		t.Run(runtime, func(t *testing.T) {
			w := newWorkspace(t, "testdata/idioms", "redis")
			t.Parallel()
			w.expect("musl-gcc -o probe/musl musl.c", 0)
			w.expect("capsize run compose.yaml --allow-command --connect redis --speaks redis --nemesis none --time-limit 1s --rate 100 --seed 1"+
				" --out out --runtime "+runtime, exitcode.Valid)

			dir := filepath.Join(w.dir, "out", "latest")
			log, err := os.ReadFile(filepath.Join(dir, "nodes", "probe", "server.log"))
			if err != nil {
				t.Fatal(err)
			}
			if string(log) != want {
				t.Errorf("the log is:\n%s\nwant:\n%s", log, want)
			}

			run, err := harness.Open(dir)
			if err != nil {
				t.Fatal(err)
			}
			for _, e := range run.Events {
				if e.Kind == harness.Unsimulated {
					t.Errorf("%s was not simulated: %s", e.Node, e.Text)
				}
			}
		})
	}
}
