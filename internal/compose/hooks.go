package compose

import (
	"fmt"
	"maps"
	"slices"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/project"
)

func hooksOf(written []types.ServiceHook) (hooks []project.Hook) {
	for _, h := range written {
		hooks = append(hooks, project.Hook{Command: h.Command, User: h.User, WorkingDir: h.WorkingDir, Env: h.Environment.ToMapping()})
	}
	return hooks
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

// preStartJob completes a hook, to which compose-go has already passed on the keys of its service.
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
