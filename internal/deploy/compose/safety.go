package compose

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/deploy/project"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// checkSafety refuses the services that could reach beyond their cluster, all in one error.
func checkSafety(parsed *types.Project, repo repository, file string) error {
	var services, lines []string
	isAnyLeft := false
	for _, name := range parsed.ServiceNames() {
		service := parsed.Services[name]
		a := audit{parsed: parsed, repo: repo}
		a.checkService(service)
		for _, finding := range a.findings {
			lines = append(lines, "\n    "+name+": "+finding)
		}
		if len(a.findings) > 0 {
			services = append(services, name)
		} else if service.GetScale() > 0 {
			isAnyLeft = true
		}
	}
	if len(services) == 0 {
		return nil
	}
	refusal := advice.Refuse("%s asks for access that a test must not grant, in %s:%s",
		file, harness.Counted(len(services), "service"), strings.Join(lines, ""))
	if !isAnyLeft {
		return refusal.Try("remove these keys, or reset them in an override file, as with \"privileged: false\" or \"cap_add: !reset []\"")
	}
	return refusal.Tryf("remove these keys, or leave the services out with %s", remedy.Set("omit", strings.Join(services, ",")))
}

// audit collects what one service must not have.
type audit struct {
	parsed   *types.Project
	repo     repository
	findings []string             // each begins with a key
	builds   []*types.BuildConfig // that have been checked
}

func (a *audit) refuseIf(isRefused bool, format string, args ...any) {
	if !isRefused {
		return
	}
	if finding := fmt.Sprintf(format, args...); !slices.Contains(a.findings, finding) { // several hooks or builds may have it
		a.findings = append(a.findings, finding)
	}
}

func (a *audit) checkPath(key, name string) {
	_, err := a.repo.resolve(name)
	a.refuseIf(err != nil, "%s: %v", key, err)
}

func (a *audit) checkService(s types.ServiceConfig) {
	a.checkPrivileges(s)
	a.checkNamespaces(s)
	for _, v := range s.Volumes {
		a.checkMount(v)
	}
	for _, source := range s.VolumesFrom {
		a.refuseIf(strings.HasPrefix(source, types.ContainerPrefix), "volumes_from: %s", source)
	}
	for _, file := range s.EnvFiles {
		a.checkPath("env_file", file.Path)
	}
	for _, config := range s.Configs {
		a.checkFileObject("configs", config.Source, types.FileObjectConfig(a.parsed.Configs[config.Source]))
	}
	for _, secret := range s.Secrets {
		a.checkFileObject("secrets", secret.Source, types.FileObjectConfig(a.parsed.Secrets[secret.Source]))
	}
	if s.Build != nil {
		a.checkBuild(s.Build)
	}
}

func (a *audit) checkPrivileges(s types.ServiceConfig) {
	a.refuseIf(s.Privileged, "privileged")
	for _, capability := range s.CapAdd {
		name := capabilityName(capability)
		a.refuseIf(!slices.Contains(project.DefaultCapabilities, name) && name != lockMemory, "cap_add: %s", capability)
	}
	for _, option := range s.SecurityOpt {
		a.refuseIf(!strings.HasPrefix(option, noNewPrivileges), "security_opt: %s", option)
	}
	a.refuseIf(len(s.Devices) > 0, "devices")
	a.refuseIf(len(s.DeviceCgroupRules) > 0, "device_cgroup_rules")
	a.refuseIf(len(s.Gpus) > 0, "gpus")
	if s.Deploy != nil && s.Deploy.Resources.Reservations != nil {
		a.refuseIf(len(s.Deploy.Resources.Reservations.Devices) > 0, "deploy.resources.reservations.devices")
	}
	a.refuseIf(s.UseAPISocket, "use_api_socket")
	a.refuseIf(s.Provider != nil, "provider, which runs a program on the host")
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
		mode := modes[key]
		a.refuseIf(mode == "host" || strings.HasPrefix(mode, types.ContainerPrefix), "%s: %s", key, mode)
		a.refuseIf(strings.HasPrefix(mode, types.ServicePrefix), "%s: %s, but each service must be a node of its own", key, mode)
	}
}

func (a *audit) checkMount(v types.ServiceVolumeConfig) {
	switch v.Type {
	case types.VolumeTypeTmpfs:
	case types.VolumeTypeVolume:
		volume := a.parsed.Volumes[v.Source]
		a.refuseIf(bool(volume.External), "volumes: %s is external", v.Source)
		a.refuseIf(len(volume.DriverOpts) > 0, "volumes: %s has driver_opts", v.Source)
		a.refuseIf(volume.Driver != "" && volume.Driver != "local", "volumes: %s has the driver %s", v.Source, volume.Driver)
	case types.VolumeTypeBind:
		if driveLetterOf(v) == nil { // otherwise it is not mounted
			a.checkSource("volumes", v.Source)
		}
	default:
		a.refuseIf(true, "volumes: %s has the type %s", v.Target, v.Type)
	}
}

// checkSource checks a path that is mounted.
func (a *audit) checkSource(key, source string) {
	info, err := os.Stat(source)
	switch {
	case strings.HasSuffix(source, ".sock") || err == nil && info.Mode()&fs.ModeSocket != 0:
		a.refuseIf(true, "%s: %s is a socket", key, shortPath(source))
	case err == nil && !info.IsDir() && !info.Mode().IsRegular():
		a.refuseIf(true, "%s: %s is a device or a pipe", key, shortPath(source))
	default:
		a.checkPath(key, source)
	}
}

func (a *audit) checkFileObject(key, name string, object types.FileObjectConfig) {
	a.refuseIf(bool(object.External), "%s: %s is external", key, name)
	if object.File != "" {
		a.checkSource(key, object.File)
	}
}

func (a *audit) checkBuild(b *types.BuildConfig) {
	if slices.Contains(a.builds, b) {
		return
	}
	a.builds = append(a.builds, b)

	a.refuseIf(b.Privileged, "build.privileged")
	a.refuseIf(len(b.Entitlements) > 0, "build.entitlements")
	a.refuseIf(len(b.SSH) > 0, "build.ssh")
	a.refuseIf(b.Network == "host", "build.network: host")
	if isRemote(b.Context) {
		a.refuseIf(true, "build.context: %s is outside the repository", b.Context)
		return
	}

	before := len(a.findings)
	a.checkPath("build.context", b.Context)
	if b.DockerfileInline == "" && len(a.findings) == before {
		a.checkPath("build.dockerfile", inDir(b.Context, b.Dockerfile))
	}
	for _, name := range slices.Sorted(maps.Keys(b.AdditionalContexts)) {
		context := b.AdditionalContexts[name]
		if base := baseOf(a.parsed, context); base != nil {
			a.checkBuild(base)
		} else if !strings.HasPrefix(context, "docker-image://") {
			a.checkPath("build.additional_contexts", context)
		}
	}
}
