package inimage

import (
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func attached(node, network string, addresses ...string) *project.Container {
	a := project.Attachment{Network: network, Aliases: []string{node, node + "-alias"}}
	for _, address := range addresses {
		a.Addresses = append(a.Addresses, netip.MustParseAddr(address))
	}
	return &project.Container{Node: node, Service: node, Networks: []project.Attachment{a}}
}

func withSubnet(name, prefix string) project.Network {
	return project.Network{Name: name, Subnets: []project.Subnet{{Prefix: netip.MustParsePrefix(prefix)}}}
}

func TestAProjectKeepsItsAddressesAndNames(t *testing.T) {
	p := &project.Project{
		Networks:   []project.Network{withSubnet("back", "172.28.5.0/24"), {Name: "front"}},
		Containers: []*project.Container{attached("app", "back"), attached("db", "back", "172.28.5.2"), attached("web", "front")},
	}
	p.Containers[0].Hostname = "own"
	p.Containers[0].ExtraHosts = []string{"legacy:10.1.2.3"}
	names := []string{"app", "db", "web"}
	spec := nodes.Spec{Project: p, Processes: func(nodes.Member) []nodes.Process { return []nodes.Process{{}} }}

	c, err := New(nodes.Job{Names: names, Spec: spec, Roles: []nodes.Role{{Nodes: names, Spec: spec}}}, "native")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprint(c.Network), "{172.28.0.0/16 [172.28.5.3 172.28.5.2 172.28.5.4] 172.28.5.1}"; got != want {
		t.Errorf("got the network %s, want %s", got, want)
	}
	want := "127.0.0.1 localhost\n10.1.2.3 legacy\n172.28.5.3 own\n172.28.5.3 app app-alias\n172.28.5.2 db db-alias\n"
	if got := c.hostsOf("app", c.job.Names); got != want {
		t.Errorf("got the hosts\n%swant\n%s", got, want)
	}
	if got := c.hostsOf("db", c.job.Names); strings.Count(got, " db\n")+strings.Count(got, " db ") != 1 {
		t.Errorf("the hosts of db do not have its name exactly once:\n%s", got)
	}
}

func TestWhatOnlyAnEngineCanDoIsRefusedByName(t *testing.T) {
	p := &project.Project{
		Networks:   []project.Network{withSubnet("back", "10.0.0.0/8"), {Name: "six", HasIPv6: true}},
		Containers: []*project.Container{attached("db", "back", "10.1.0.2"), attached("web", "back", "10.2.0.2")},
	}

	_, err := Check(p, "simulation")
	for _, want := range []string{"the simulation runtime", "enable_ipv6 (the network six)", "static addresses"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestWhatAServerCanDoWithoutIsNoted(t *testing.T) {
	db := &project.Container{
		Node: "db", Service: "db", PreStart: []string{"hook"},
		HasTerminal: true,
		Platform:    project.Platform{OS: "linux", Architecture: "s390x"},
		Tmpfs:       map[string]string{"/run": "mode=700,size=1m"},
		IPCSysctls:  map[string]string{"kernel.msgmax": "9999"},
		Resolver:    project.Resolver{Servers: []netip.Addr{netip.MustParseAddr("127.0.0.53")}},
		Limits:      project.Limits{CPUShares: 2, CPUSet: "0", CPUs: 0.5, IsCPUQuota: true, MemoryAndSwap: -1},
	}
	hook := &project.Container{Node: "hook", Service: "hook", Limits: project.Limits{Memory: 1 << 30, Ulimits: []project.Ulimit{{Name: "nofile"}}}}

	notes, err := Check(&project.Project{Containers: []*project.Container{db, hook}}, "simulation")
	if err != nil || len(notes) != 1 {
		t.Fatalf("got %q, %v", notes, err)
	}
	for _, want := range []string{
		"the simulation runtime", "tty (db)", "platform (db)", "tmpfs (db)", "IPC namespace (db)", "dns (db)", "cpu_shares (db)", "cpuset (db)",
		"cpu_quota (db)", "memswap_limit (db)", "mem_limit (hook)", "ulimits (hook)",
	} {
		if !strings.Contains(notes[0], want) {
			t.Errorf("%q lacks %q", notes[0], want)
		}
	}

	plain := &project.Container{Node: "db", Service: "db", Tmpfs: map[string]string{"/run": "mode=700"}}
	if notes, err := Check(&project.Project{Containers: []*project.Container{plain}}, "simulation"); err != nil || notes != nil {
		t.Errorf("a project without such keys gets %q, %v", notes, err)
	}
}

// A key that only containers learn to honour would otherwise be dropped silently here.
func TestEverySettingIsHonouredNotedOrDocumented(t *testing.T) {
	const (
		honoured = `Node Service Image Build Entrypoint Command Env WorkingDir KeepsStdinOpen Hostname Domain Networks ExtraHosts Resolver
			Search Ports Mounts VolumesFrom Tmpfs ReadOnlyRoot Limits DependsOn Health Restart StopSignal StopTimeout PreStart PostStart PreStop
			SharedMemory Options HasInit Published Sites Exemptions UnknownExemptions `
		noted = "Sysctls AddedCapabilities Memory CPUs Processes Ulimits Platform Servers IPCSysctls MemoryAndSwap IsCPUQuota CPUSet CPUShares HasTerminal "
		// See "Differences from Compose" in docs/projects.md.
		documented = "User Groups DroppedCapabilities NoNewPrivileges"
	)
	for _, settings := range []any{project.Container{}, project.Limits{}, project.Resolver{}} {
		for field := range reflect.TypeOf(settings).Fields() {
			if field.Name == "Resolved" { // the remaining fields are not from the file
				break
			}
			if !slices.Contains(strings.Fields(honoured+noted+documented), field.Name) {
				t.Errorf("nothing says what %T.%s means outside containers", settings, field.Name)
			}
		}
	}
}
