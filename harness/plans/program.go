package plans

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/gorun"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
)

// pinnedTo returns the plan with the programs that recorded the run in a folder: the exact versions of published servers and, in
// virtual time, the hashes.
func (p Plan) pinnedTo(folder store.Folder) Plan {
	info, _ := harness.ReadInfo(folder.Dir) // without it, the plan claims no server
	servers := info.Servers()

	p = p.WithVersionsOf(servers)
	if p.Runtime == harness.VirtualRuntime {
		p.Program = strings.Join(programHashes(servers), hashSeparator)
		// The replay finds the same missing operations by itself. Any difference in its plan, even naming them, could change its history.
		return p
	}
	return p.leavingOut(info)
}

// WithVersionsOf returns the plan with the exact version of each published package that a "go run" command has built, and with the
// commit of each git revision.
func (p Plan) WithVersionsOf(servers harness.Servers) Plan {
	p = p.withVersionsOf(servers, "")
	p.Roles = slices.Clone(p.Roles)
	for i, role := range p.Roles {
		p.Roles[i].Plan = role.Plan.withVersionsOf(servers, role.Name)
	}
	return p
}

func (p Plan) withVersionsOf(servers harness.Servers, role string) Plan {
	p.Run = withSource(p.Run, servers[role].Source)
	p.Client = withSource(p.Client, servers[record.BuiltClient(role)].Source)
	return p.withExactUpgrade(servers[role], servers[record.UpgradedServer(role)])
}

// withSource replaces the package of a "go run" command with source, if that is PACKAGE@VERSION.
func withSource(command Command, source string) Command {
	run, _ := gorun.Parse(command)
	if run == nil || !strings.Contains(source, "@") {
		return command
	}
	command = slices.Clone(command)
	command[len(command)-len(run.Args)-1] = source
	return command
}

// withExactTargets returns the roles with the exact version of each built-in target, such as etcd@3.5.21 for etcd@3.5.
func (c Parts) withExactTargets(roles Roles) Roles {
	roles = slices.Clone(roles)
	for i, role := range roles {
		if role.Plan.IsProgram() || !strings.Contains(role.Plan.Target, "@") {
			continue
		}
		if target, err := c.Target(role.Plan.Target); err == nil { // TargetOf reports the error
			roles[i].Plan.Target = target.Name()
		}
	}
	return roles
}

// hashSeparator joins the parts of Plan.Program.
const hashSeparator = "+"

// programHashes returns the parts of Plan.Program for a run of this program with these servers.
func programHashes(servers harness.Servers) []string {
	hashes := []string{virtualtime.BuildID()}
	for _, role := range slices.Sorted(maps.Keys(servers)) {
		hashes = append(hashes, serverHash(role, servers[role]))
	}
	return hashes
}

func serverHash(role string, server harness.Executable) string {
	if role == "" {
		return server.SHA256
	}
	return role + "=" + server.SHA256
}

// CheckProgram returns nil if this program and these servers are the ones that recorded the plan's run, so that its seed gives the
// same history again. Otherwise the error says what has changed.
func (p Plan) CheckProgram(servers harness.Servers) error {
	recorded := strings.Split(p.Program, hashSeparator)
	current := programHashes(servers)
	if recorded[0] == "" || recorded[0] != current[0] {
		return errors.New("the run was recorded by a different build")
	}
	if slices.Equal(recorded, current) {
		return nil
	}

	var changed []string
	for _, role := range slices.Sorted(maps.Keys(servers)) {
		if role != "" && !slices.Contains(recorded, serverHash(role, servers[role])) {
			changed = append(changed, role)
		}
	}
	switch {
	case len(changed) == 0:
		return errors.New("the server has changed since the run was recorded")
	case strings.HasSuffix(changed[0], record.BuiltClient("")):
		return errors.New("the client has changed since the run was recorded")
	case changed[0] == record.UpgradedServer(""):
		return errors.New("the server's new version has changed since the run was recorded")
	case len(changed) == 1:
		return fmt.Errorf("the server of the role %s has changed since the run was recorded", changed[0])
	}
	return fmt.Errorf("the servers of the roles %s have changed since the run was recorded", strings.Join(changed, ", "))
}
