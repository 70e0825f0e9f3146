package compose

import (
	"fmt"
	"maps"
	"slices"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

func hooksOf(written []types.ServiceHook) (hooks []project.Hook) {
	for _, h := range written {
		if len(h.Command) == 0 { // checkKeys notes it
			continue
		}
		hooks = append(hooks, project.Hook{Command: h.Command, User: h.User, WorkingDir: h.WorkingDir, Env: h.Environment.ToMapping()})
	}
	return hooks
}

// removeUnsafeHooks removes the hooks that could reach beyond their cluster, and returns their keys. Their project is not refused, because
// earlier releases ran it without any hooks. The other hooks of such a key are removed too, because they may depend on the unsafe one.
func removeUnsafeHooks(parsed *types.Project, repo repository) KeyUsers {
	removed := KeyUsers{}
	isPrivileged := func(h types.ServiceHook) bool { return h.Privileged }
	for _, name := range parsed.ServiceNames() {
		s := parsed.Services[name]
		var excesses []excess
		for _, hook := range s.PreStart {
			excesses = append(excesses, excessesOf(types.ServiceConfig{ContainerSpec: hook.ContainerSpec}, parsed, repo)...)
		}
		if len(excesses) > 0 {
			s.PreStart = nil
			removed.add("pre_start with "+excesses[0].String(), name)
		}
		if slices.ContainsFunc(s.PostStart, isPrivileged) {
			s.PostStart = nil
			removed.add("post_start with privileged", name)
		}
		if slices.ContainsFunc(s.PreStop, isPrivileged) {
			s.PreStop = nil
			removed.add("pre_stop with privileged", name)
		}
		parsed.Services[name] = s
	}
	return removed
}

func preStartName(s types.ServiceConfig, index int) string {
	return fmt.Sprintf("%s-pre-start-%d", s.Name, index+1)
}

func (c *converter) preStartNodesOf(s types.ServiceConfig) (nodes []string) {
	for i := range s.PreStart {
		nodes = append(nodes, nodeName(c.parsed.Services[preStartName(s, i)], 1))
	}
	return nodes
}

// addPreStartJobs adds a service for each hook of "pre_start", which is a container of its own. Each waits for the dependencies of its
// service and for the previous hook, and the service waits for the last one.
func addPreStartJobs(parsed *types.Project) error {
	for _, name := range parsed.ServiceNames() {
		s := parsed.Services[name]
		if s.GetScale() == 0 {
			continue
		}
		declared := s.DependsOn
		for i := range s.PreStart {
			job := preStartJob(s, i)
			if _, exists := parsed.Services[job.Name]; exists {
				return fmt.Errorf("a hook of %s needs the name %s; rename that service", name, job.Name)
			}
			parsed.Services[job.Name] = job

			s.DependsOn = types.DependsOnConfig{job.Name: {Condition: string(project.Completed), Required: true}}
			maps.Copy(s.DependsOn, declared)
		}
		parsed.Services[name] = s
	}
	return nil
}

// preStartJob completes a hook, to which compose-go has already passed on the keys of its service. Docker Compose 5.5 passes on only the
// image, the variables and the networks, so a hook that needs the service's user must set "user" itself to behave the same in both.
func preStartJob(s types.ServiceConfig, index int) types.ServiceConfig {
	hook := s.PreStart[index]
	job := types.ServiceConfig{Name: preStartName(s, index), ContainerSpec: hook.ContainerSpec}
	job.DependsOn = s.DependsOn
	job.VolumesFrom = append(slices.Clone(hook.VolumesFrom), s.Name)
	if hook.Image == s.Image {
		job.Build = s.Build
	}

	// A node keeps its names and addresses when it has exited, so the job must not have those of the service.
	job.Hostname = ""
	job.Networks = map[string]*types.ServiceNetworkConfig{}
	for _, networks := range []map[string]*types.ServiceNetworkConfig{s.Networks, hook.Networks} {
		for network := range networks {
			job.Networks[network] = nil
		}
	}
	return job
}
