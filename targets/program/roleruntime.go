package program

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// runtimes returns the runtimes in which the role can run.
func (r role) runtimes() []string {
	return harness.AboutOf(r.target()).Runtimes
}

// runtimesOf returns the runtimes in which all roles can run. Containers come first if a role is an image, or a built-in target whose
// server may not be installed; see [roleSet.Installed].
func runtimesOf(roles []role) []string {
	common := []string{harness.NativeRuntime, harness.ContainerRuntime, harness.VirtualRuntime}
	if slices.ContainsFunc(roles, func(r role) bool { return r.program == nil || r.plan.Image != "" }) {
		common = []string{harness.ContainerRuntime, harness.NativeRuntime, harness.VirtualRuntime}
	}
	return slices.DeleteFunc(common, func(runtime string) bool { return firstUnable(roles, runtime) != nil })
}

// firstUnable returns the first role that cannot run in a runtime, or nil.
func firstUnable(roles []role, runtime string) *role {
	i := slices.IndexFunc(roles, func(r role) bool { return !slices.Contains(r.runtimes(), runtime) })
	if i < 0 {
		return nil
	}
	return &roles[i]
}

// Installed returns nil if all roles can run in the native runtime without an image, and otherwise why not.
func (s *roleSet) Installed() error {
	if r := firstUnable(s.roles, harness.NativeRuntime); r != nil {
		return r.cannotRunIn(harness.NativeRuntime)
	}
	for _, r := range s.roles {
		switch {
		case r.plan.Image != "":
			return fmt.Errorf("the role %s is an image", r.Name)
		case r.program == nil:
			if err := r.server.Installed(); err != nil {
				return err
			}
		}
	}
	return nil
}

// toContainers says how to make a role that runs a program of this machine run in containers.
func (r role) toContainers() string {
	return "give the role " + r.Name + " an image, or write its command as: go run PACKAGE ARGUMENTS"
}

// checkRuntimeOf refuses roles that cannot run together in a runtime. If that is "", they may run in any.
func checkRuntimeOf(roles []role, runtime string) error {
	common := runtimesOf(roles)
	hostProgram := firstUnable(roles, harness.ContainerRuntime)
	if len(common) == 0 {
		return advice.Refuse("the roles cannot run together: %s runs only in containers, but %s is a program of this machine",
			firstUnable(roles, harness.NativeRuntime).Name, hostProgram.Name).Try(hostProgram.toContainers())
	}

	known := []string{harness.NativeRuntime, harness.ContainerRuntime, harness.VirtualRuntime} // package plans refuses the others
	if r := firstUnable(roles, runtime); r != nil && slices.Contains(known, runtime) {
		return r.cannotRunIn(runtime).Tryf("use %s", remedy.Set("runtime", common[0]))
	}
	return nil
}

func (r role) cannotRunIn(runtime string) advice.Error {
	why := "it is a program of this machine, and not an image or a \"go run\" command"
	switch {
	case runtime == harness.VirtualRuntime, r.plan.Image != "":
		why = "it is a Maelstrom node"
	case r.program == nil:
		why = r.plan.Target + " runs only in containers"
	}
	return advice.Refuse("the role %s cannot run in the %s runtime: %s", r.Name, runtime, why)
}
