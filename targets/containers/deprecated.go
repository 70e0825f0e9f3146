package containers

import "github.com/capsize-dev/capsize/targets/nodes"

// Spec is the former name of [nodes.Spec].
//
// Deprecated: Use [nodes.Spec].
type Spec = nodes.Spec

// Process is the former name of [nodes.Process].
//
// Deprecated: Use [nodes.Process].
type Process = nodes.Process

// Member is the former name of [nodes.Member].
//
// Deprecated: Use [nodes.Member].
type Member = nodes.Member

// Cluster is the former name of [nodes.Cluster].
//
// Deprecated: Use [nodes.Cluster].
type Cluster = nodes.Cluster

// Node is the former name of [nodes.Node].
//
// Deprecated: Use [nodes.Node].
type Node = nodes.Node

// DefaultNodes is the former name of [nodes.DefaultNodes].
//
// Deprecated: Use [nodes.DefaultNodes].
const DefaultNodes = nodes.DefaultNodes

// Self is the former name of [nodes.Self].
//
// Deprecated: Use [nodes.Self].
const Self = nodes.Self

// Sandbox is the former name of [nodes.Sandbox].
//
// Deprecated: Use [nodes.Sandbox].
const Sandbox = nodes.Sandbox

// Program is the former name of [nodes.Program].
//
// Deprecated: Use [nodes.Program].
const Program = nodes.Program

// SelfProcess is the former name of [nodes.SelfProcess].
//
// Deprecated: Use [nodes.SelfProcess].
func SelfProcess(name, service string, args ...string) nodes.Process {
	return nodes.SelfProcess(name, service, args...)
}

// SandboxProcess is the former name of [nodes.SandboxProcess].
//
// Deprecated: Use [nodes.SandboxProcess].
func SandboxProcess(name, service string, args ...string) nodes.Process {
	return nodes.SandboxProcess(name, service, args...)
}
