package compose

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// checkSafety refuses the services that could reach beyond their cluster, all in one error. The error has an override file with which the
// project loads.
func checkSafety(parsed *types.Project, repo repository, files []string) error {
	var lines, providers []string
	fix := override{project: parsed, dir: repo.projectDir}
	for _, name := range parsed.ServiceNames() {
		service := parsed.Services[name]
		excesses := excessesOf(service, parsed, repo)
		for _, e := range excesses {
			lines = append(lines, "\n    "+name+": "+e.String())
		}
		if service.Provider != nil {
			providers = append(providers, name)
		}
		fix.add(service, excesses)
	}
	if len(lines) == 0 {
		return nil
	}

	refusal := advice.Refuse("%s asks for access that a test must not grant, in %s:%s",
		files[0], prose.Counted(len(fix.services), "service"), strings.Join(slices.Compact(lines), ""))
	if len(providers) > 0 { // such a service has no container, so nothing would remain of it
		return refusal.Tryf("leave the providers out with %s", remedy.Set("omit", strings.Join(providers, ",")))
	}
	return remedy.Verbatim(refusal.Try(fix.instructions(files)))
}

// excess is something that a service must not have.
type excess struct {
	key    string // below the service, with dots between its parts
	detail string // may be ""
	item   int    // the position in the key's list, or wholeKey
}

const wholeKey = -1

func (e excess) String() string { return strings.TrimSuffix(e.key+": "+e.detail, ": ") }

// excessesOf does not count the mounts that have a substitution.
func excessesOf(s types.ServiceConfig, parsed *types.Project, repo repository) []excess {
	a := audit{parsed: parsed, repo: repo}
	a.checkService(s)
	return a.excesses
}

// audit collects what one service must not have.
type audit struct {
	parsed   *types.Project
	repo     repository
	excesses []excess
	builds   []*types.BuildConfig // that have been checked
}

func (a *audit) refuseKeyIf(isRefused bool, key string) {
	if isRefused {
		a.excesses = append(a.excesses, excess{key: key, item: wholeKey})
	}
}

// refuse records the problem of a key or of one of its items, unless that is "".
func (a *audit) refuse(key string, item int, problem string) {
	if problem != "" {
		a.excesses = append(a.excesses, excess{key, problem, item})
	}
}

func (a *audit) checkService(s types.ServiceConfig) {
	a.checkPrivileges(s)
	a.checkNamespaces(s)
	for i, v := range s.Volumes {
		a.refuse("volumes", i, a.problemOfMount(v))
	}
	for i, source := range s.VolumesFrom {
		if strings.HasPrefix(source, types.ContainerPrefix) {
			a.refuse("volumes_from", i, source)
		}
	}
	for i, file := range s.EnvFiles {
		a.refuse("env_file", i, a.problemOfPath(file.Path))
	}
	for i, config := range s.Configs {
		a.refuse("configs", i, a.problemOfFileObject(config.Source, types.FileObjectConfig(a.parsed.Configs[config.Source])))
	}
	for i, secret := range s.Secrets {
		a.refuse("secrets", i, a.problemOfFileObject(secret.Source, types.FileObjectConfig(a.parsed.Secrets[secret.Source])))
	}
	if s.Build != nil {
		a.checkBuild(s.Build)
	}
}

func (a *audit) checkPrivileges(s types.ServiceConfig) {
	a.refuseKeyIf(s.Privileged, "privileged")
	for i, capability := range s.CapAdd {
		if name := capabilityName(capability); !slices.Contains(project.DefaultCapabilities, name) && name != lockMemory {
			a.refuse("cap_add", i, capability)
		}
	}
	for i, option := range s.SecurityOpt {
		if !strings.HasPrefix(option, noNewPrivileges) {
			a.refuse("security_opt", i, option)
		}
	}
	a.refuseKeyIf(len(s.Devices) > 0, "devices")
	a.refuseKeyIf(len(s.DeviceCgroupRules) > 0, "device_cgroup_rules")
	a.refuseKeyIf(len(s.Gpus) > 0, "gpus")
	if s.Deploy != nil && s.Deploy.Resources.Reservations != nil {
		a.refuseKeyIf(len(s.Deploy.Resources.Reservations.Devices) > 0, "deploy.resources.reservations.devices")
	}
	a.refuseKeyIf(s.UseAPISocket, "use_api_socket")
	if s.Provider != nil {
		a.refuse("provider", wholeKey, "it runs a program on the host")
	}
}

const (
	// lockMemory is the only capability that a service may add. Databases use it to keep their memory out of swap.
	lockMemory      = "IPC_LOCK"
	noNewPrivileges = "no-new-privileges"
)

func capabilityName(written string) string {
	return strings.TrimPrefix(strings.ToUpper(written), "CAP_")
}

func (a *audit) checkNamespaces(s types.ServiceConfig) {
	modes := map[string]string{
		"network_mode": s.NetworkMode, "pid": s.Pid, "ipc": s.Ipc, "uts": s.Uts, "userns_mode": s.UserNSMode, "cgroup": s.Cgroup,
	}
	for _, key := range slices.Sorted(maps.Keys(modes)) {
		switch mode := modes[key]; {
		case mode == "host" || strings.HasPrefix(mode, types.ContainerPrefix):
			a.refuse(key, wholeKey, mode)
		case strings.HasPrefix(mode, types.ServicePrefix):
			a.refuse(key, wholeKey, mode+", but each service must be a node of its own")
		}
	}
}

// The methods whose names begin with problemOf return "" for what a service may have.

func (a *audit) problemOfMount(v types.ServiceVolumeConfig) string {
	switch {
	case v.Type == types.VolumeTypeTmpfs, v.Type == types.VolumeTypeVolume: // every volume of a test is new
		return ""
	case v.Type != types.VolumeTypeBind:
		return fmt.Sprintf("%s has the type %s", v.Target, v.Type)
	case driveLetterOf(v) != nil, substitutionFor(v, a.parsed, a.repo) != "": // it is not mounted
		return ""
	}
	return a.problemOfSource(v.Source)
}

// problemOfSource is for a path that is mounted.
func (a *audit) problemOfSource(source string) string {
	switch info, err := os.Stat(source); {
	case isSocket(source):
		return shortPath(source) + " is a socket"
	case err == nil && !info.IsDir() && !info.Mode().IsRegular():
		return shortPath(source) + " is a device or a pipe"
	}
	return a.problemOfPath(source)
}

func isSocket(name string) bool {
	info, err := os.Stat(name)
	return strings.HasSuffix(name, ".sock") || err == nil && info.Mode()&fs.ModeSocket != 0
}

func (a *audit) problemOfPath(name string) string {
	if _, err := a.repo.resolve(name); err != nil {
		return err.Error()
	}
	return ""
}

func (a *audit) problemOfFileObject(name string, object types.FileObjectConfig) string {
	switch {
	case bool(object.External):
		return name + " is external"
	case object.File != "":
		return a.problemOfSource(object.File)
	}
	return ""
}

func (a *audit) checkBuild(b *types.BuildConfig) {
	if slices.Contains(a.builds, b) {
		return
	}
	a.builds = append(a.builds, b)

	a.refuseKeyIf(b.Privileged, "build.privileged")
	a.refuseKeyIf(len(b.Entitlements) > 0, "build.entitlements")
	a.refuseKeyIf(len(b.SSH) > 0, "build.ssh")
	if b.Network == "host" {
		a.refuse("build.network", wholeKey, b.Network)
	}
	if isRemote(b.Context) {
		a.refuse("build.context", wholeKey, b.Context+" is outside the repository")
		return
	}

	a.refuse("build.context", wholeKey, a.problemOfPath(b.Context))
	if b.DockerfileInline == "" && a.repo.contains(b.Context) {
		a.refuse("build.dockerfile", wholeKey, a.problemOfPath(inDir(b.Context, b.Dockerfile)))
	}
	for _, name := range slices.Sorted(maps.Keys(b.AdditionalContexts)) {
		context := b.AdditionalContexts[name]
		if base := baseOf(a.parsed, context); base != nil {
			a.checkBuild(base)
		} else if !strings.HasPrefix(context, "docker-image://") {
			a.refuse("build.additional_contexts", wholeKey, a.problemOfPath(context))
		}
	}
}
