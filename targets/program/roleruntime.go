package program

import (
	"errors"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/targets/native"
)

// runtimes returns the runtimes in which the role can run.
func (r role) runtimes() []string {
	if r.plan.Image != "" {
		return []string{harness.ContainerRuntime}
	}
	return harness.AboutOf(r.target()).Runtimes
}

// runtimesOf returns the runtimes in which all roles can run. Containers come first if a role is a built-in target, because its server
// may not be installed; see [roleSet.Installed].
func runtimesOf(roles []role) []string {
	common := []string{harness.NativeRuntime, harness.ContainerRuntime, harness.VirtualRuntime}
	if slices.ContainsFunc(roles, func(r role) bool { return r.program == nil }) {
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

// Installed returns nil if all roles can run in the native runtime on this machine, and otherwise why not.
func (s *roleSet) Installed() error {
	if r := firstUnable(s.roles, harness.NativeRuntime); r != nil {
		return r.cannotRunIn(harness.NativeRuntime)
	}
	_, err := firstMissing(s.roles)
	return err
}

// firstMissing returns the first built-in target that cannot run in the native runtime on this machine, and why not.
func firstMissing(roles []role) (*role, error) {
	for i, r := range roles {
		if r.program != nil {
			continue
		}
		if err := r.server.Installed(); err != nil {
			return &roles[i], err
		}
	}
	return nil, nil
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

	// If this machine allows no namespaces, that is the error to report, and it comes from the start.
	mustBeNative := runtime == harness.NativeRuntime || hostProgram != nil
	if !mustBeNative {
		return nil
	}
	missing, why := firstMissing(roles)
	if why == nil || native.Allowed() != nil {
		return nil
	}
	if inner := new(advice.Error); errors.As(why, inner) {
		why = inner.Err // its advice does not consider the other roles
	}
	refusal := advice.Refuse("role %s: the server of %s is not installed", missing.Name, missing.plan.Target).Because(why)
	if hostProgram != nil {
		return refusal.Try("install the server. To use containers instead, " + hostProgram.toContainers())
	}
	return refusal.Tryf("install the server, or use %s", remedy.Set("runtime", "containers"))
}

func (r role) cannotRunIn(runtime string) advice.Error {
	why := "it is a program of this machine, and not an image or a \"go run\" command"
	switch {
	case r.plan.Image != "":
		why = "it is an image"
	case runtime == harness.VirtualRuntime:
		why = "it is a Maelstrom node, or a version that exists only as an image"
	case r.program == nil:
		why = r.plan.Target + " runs only in containers"
	}
	return advice.Refuse("the role %s cannot run in the %s runtime: %s", r.Name, runtime, why)
}
