package compose

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

// A key is honoured, or harmless, or else ignored with a note. So one that a later Compose adds cannot be dropped silently. Only
// [checkSafety] refuses keys, because projects with any of the others ran in earlier releases.
//
// The lists have paths below a service, or below the top of the file if they begin with a slash. A path covers all that is below it, and
// KEY=VALUE covers only that value. Indexes of lists, and the names of networks, volumes and dependencies, are not part of a path.

// honouredKeys are converted. [checkSafety] refuses some of their values, and [keyCheck.visitService] notes some others.
var honouredKeys = strings.Fields(`
	image platform profiles extends scale deploy.replicas
	build.context build.dockerfile build.dockerfile_inline build.target build.args build.additional_contexts build.tags build.platforms
	build.extra_hosts build.shm_size build.ulimits build.network=none build.network=default
	entrypoint command environment env_file user group_add working_dir stdin_open tty init runtime=runc
	container_name hostname domainname network_mode links extra_hosts sysctls expose dns dns_search dns_opt
	networks.aliases networks.ipv4_address networks.ipv6_address networks.priority networks.use_service_name_alias=true
	volumes.type volumes.source volumes.target volumes.read_only volumes.bind.create_host_path volumes.volume.nocopy volumes.volume.subpath
	volumes.tmpfs.size volumes.tmpfs.mode volumes_from volume_driver=local tmpfs read_only shm_size
	configs.source configs.target configs.uid configs.gid configs.mode secrets.source secrets.target secrets.uid secrets.gid secrets.mode
	mem_limit memswap_limit cpus cpu_quota cpu_period cpu_shares cpuset pids_limit ulimits cap_add cap_drop security_opt
	ipc=private ipc=shareable deploy.resources.limits.cpus deploy.resources.limits.memory deploy.resources.limits.pids
	depends_on.condition depends_on.required depends_on.restart stop_signal stop_grace_period
	restart deploy.restart_policy.condition deploy.restart_policy.max_attempts
	healthcheck.test healthcheck.interval healthcheck.timeout healthcheck.retries healthcheck.start_period healthcheck.start_interval
	healthcheck.disable
	pre_start post_start.command post_start.user post_start.working_dir post_start.environment
	pre_stop.command pre_stop.user pre_stop.working_dir pre_stop.environment
	/networks.name /networks.driver /networks.driver_opts /networks.external /networks.internal /networks.enable_ipv4=true
	/networks.enable_ipv6 /networks.ipam.driver=default /networks.ipam.config.subnet /networks.ipam.config.gateway
	/networks.ipam.config.ip_range /volumes.name /volumes.driver
	/configs.name /configs.file /configs.content /configs.environment /secrets.name /secrets.file /secrets.content /secrets.environment`)

// harmlessKeys are ignored, and the run lists them. None of them changes how the system behaves in a test:
//   - labels at any level, label_file, annotations, logging, attach, develop, build.provenance and build.sbom are for other tools. capsize
//     reads labels only for a service's exemptions from faults and for the host names that a proxy routes to it, and never reads a
//     label_file.
//   - ports, gw_priority, attachable, and a mount's consistency, selinux and propagation concern the host, from which the project is
//     isolated. So does a dns server outside the project. The ports still help to find where clients connect.
//   - pull_policy, pull_refresh_after, and a build's pull, no_cache, no_cache_filter, cache_from and cache_to say when to refresh an image.
//     capsize pulls an image only if it is missing or is for another platform, and records which image it has tested.
//   - mem_reservation, mem_swappiness, oom_score_adj and deploy.resources.reservations matter only when memory is short.
//   - mode, placement, endpoint_mode, update_config, rollback_config, restart_policy.delay and restart_policy.window in deploy have no
//     effect in "docker compose up". Neither do jobs without a schedule.
//   - cpu_count, cpu_percent, credential_spec and isolation apply only to Windows containers.
var harmlessKeys = strings.Fields(`
	labels label_file annotations logging attach develop build.labels build.provenance build.sbom volumes.volume.labels
	/networks.labels /volumes.labels /configs.labels /secrets.labels
	ports networks.gw_priority /networks.attachable volumes.consistency volumes.bind.selinux volumes.bind.propagation
	pull_policy pull_refresh_after build.pull build.no_cache build.no_cache_filter build.cache_from build.cache_to
	mem_reservation mem_swappiness oom_score_adj deploy.resources.reservations
	deploy.mode deploy.labels deploy.placement deploy.endpoint_mode deploy.update_config deploy.rollback_config
	deploy.restart_policy.delay deploy.restart_policy.window
	cpu_count cpu_percent credential_spec isolation build.isolation`)

// keyCheck finds the keys of a project that are not honoured.
type keyCheck struct {
	*converter
	bases   map[*types.BuildConfig]bool // that have been visited
	service string                      // that is being visited
}

// checkKeys fills Ignored and Unhonoured.
func (c *converter) checkKeys() {
	k := keyCheck{converter: c, bases: map[*types.BuildConfig]bool{}}
	for _, k.service = range c.parsed.ServiceNames() {
		s := c.parsed.Services[k.service]
		k.visitBuild(s.Build) // another service may run its image
		if s.GetScale() > 0 {
			k.visitService(s)
			k.visitResources(s)
		}
	}
	for _, k.service = range slices.Sorted(maps.Keys(c.parsed.Jobs)) {
		triggers := c.parsed.Jobs[k.service].Triggers
		k.noteIf(triggers != nil && len(triggers.Schedule) > 0, "jobs.triggers.schedule")
		c.ignore("jobs", k.service)
	}
}

func (k *keyCheck) noteIf(isUnhonoured bool, key string) {
	if isUnhonoured {
		k.Unhonoured.add(key, k.service)
	}
}

func (k *keyCheck) visitBuild(b *types.BuildConfig) {
	if b == nil {
		return
	}
	k.visit("build", asTree(b))
	for _, context := range b.AdditionalContexts {
		if base := baseOf(k.parsed, context); !k.bases[base] {
			k.bases[base] = true
			k.visitBuild(base)
		}
	}
}

func (k *keyCheck) visitService(s types.ServiceConfig) {
	fields, _ := asTree(s).(map[string]any)
	for key, value := range fields {
		if byName, _ := value.(map[string]any); key == "networks" || key == "depends_on" {
			value = slices.Collect(maps.Values(byName))
		}
		k.visit(key, value)
	}

	for name := range s.Sysctls {
		k.noteIf(!networkSysctl.MatchString(name) && !ipcSysctl.MatchString(name), "sysctls."+name)
	}
	for name := range s.DependsOn {
		_, isJob := k.parsed.Jobs[name]
		k.noteIf(isJob, `depends_on with an entry of "jobs"`)
	}
	for _, hook := range s.PreStart { // its other keys are those of a service by now
		k.noteIf(hook.PerReplica && s.GetScale() > 1, "pre_start.per_replica")
	}
	for _, hook := range slices.Concat(s.PostStart, s.PreStop) {
		k.noteIf(len(hook.Command) == 0, "a hook without a command")
	}
	for _, v := range s.Volumes {
		if misread := driveLetterOf(v); misread != nil {
			k.Unhonoured.add("the volume "+misread.String(), k.service)
			k.Notes = append(k.Notes, misread.advice())
			continue
		}
		k.noteIf(v.Type == types.VolumeTypeTmpfs && v.ReadOnly, "volumes.read_only of a tmpfs")
		if v.Type == types.VolumeTypeBind && v.Bind != nil && !bool(v.Bind.CreateHostPath) {
			_, err := os.Stat(v.Source)
			k.noteIf(os.IsNotExist(err), "volumes.bind.create_host_path, because "+shortPath(v.Source)+" does not exist")
		}
	}
}

// visitResources visits the top-level elements that a service uses.
func (k *keyCheck) visitResources(s types.ServiceConfig) {
	for name := range s.Networks {
		k.visit("/networks", asTree(k.parsed.Networks[name]))
	}
	for _, v := range s.Volumes {
		k.visit("/volumes", asTree(k.parsed.Volumes[v.Source]))
	}
	for _, config := range s.Configs {
		k.visit("/configs", asTree(k.parsed.Configs[config.Source]))
	}
	for _, secret := range s.Secrets {
		k.visit("/secrets", asTree(k.parsed.Secrets[secret.Source]))
	}
}

func (k *keyCheck) visit(path string, value any) {
	fields, isMapping := value.(map[string]any)
	items, isList := value.([]any)
	isBelow := func(known string) bool { return strings.HasPrefix(known, path+".") }
	key := strings.TrimPrefix(path, "/")

	switch {
	case value == nil, isMapping && len(fields) == 0, slices.Contains(honouredKeys, path):
	case slices.Contains(harmlessKeys, path):
		k.ignore(key, k.service)
	case isList:
		for _, item := range items {
			k.visit(path, item)
		}
	case isMapping && slices.ContainsFunc(honouredKeys, isBelow):
		for name, field := range fields {
			k.visit(path+"."+name, field)
		}
	default:
		k.noteIf(!slices.Contains(honouredKeys, fmt.Sprint(path, "=", value)), key)
	}
}

// asTree returns a value of compose-go as mappings and lists with the keys of a file, without its extensions.
func asTree(element any) (tree any) {
	text, _ := json.Marshal(element) // compose-go prints projects in this way
	_ = json.Unmarshal(text, &tree)
	return tree
}

// KeyUsers has the services that use each of some keys.
type KeyUsers map[string][]string

func (u KeyUsers) add(key, service string) {
	if !slices.Contains(u[key], service) {
		u[key] = append(u[key], service)
	}
}

// String returns the keys in order, as in "mac_address (db and web), runtime (db)".
func (u KeyUsers) String() string {
	var texts []string
	for _, key := range slices.Sorted(maps.Keys(u)) {
		texts = append(texts, key+" ("+prose.And(u[key])+")")
	}
	return strings.Join(texts, ", ")
}

func (c *converter) ignore(key, service string) { KeyUsers(c.Ignored).add(key, service) }
