package harness

import (
	"context"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// This file lets a target, a fault, a workload or a checker be written with this package alone.

// These types are documented in package [consistency].
type (
	Anomaly   = consistency.Anomaly
	Budget    = consistency.Budget
	Checker   = consistency.Checker
	Exclusion = consistency.Exclusion
	Focus     = consistency.Focus
	Guarantee = consistency.Guarantee
	Ledger    = consistency.Ledger
	Phrase    = consistency.Phrase
	Planted   = consistency.Planted
	Power     = consistency.Power
	Proof     = consistency.Proof
	Validity  = consistency.Validity
	Verdict   = consistency.Verdict
	Violation = consistency.Violation
)

// These constants are documented in package [consistency].
const (
	Allowed            = consistency.Allowed
	Causal             = consistency.Causal
	Converges          = consistency.Converges
	DefiniteErrors     = consistency.DefiniteErrors
	DetectsDamage      = consistency.DetectsDamage
	Durable            = consistency.Durable
	Error              = consistency.Error
	ExactlyOnce        = consistency.ExactlyOnce
	Exclusive          = consistency.Exclusive
	Expires            = consistency.Expires
	Fencing            = consistency.Fencing
	Found              = consistency.Found
	Gapless            = consistency.Gapless
	Impossible         = consistency.Impossible
	InOrder            = consistency.InOrder
	Invalid            = consistency.Invalid
	Leases             = consistency.Leases
	Linearizable       = consistency.Linearizable
	LinearizableWrites = consistency.LinearizableWrites
	Missed             = consistency.Missed
	MonotonicReads     = consistency.MonotonicReads
	NotPlanted         = consistency.NotPlanted
	Nothing            = consistency.Nothing
	OneLeader          = consistency.OneLeader
	OneOrder           = consistency.OneOrder
	OrderedLog         = consistency.OrderedLog
	ReadAtomic         = consistency.ReadAtomic
	ReadCommitted      = consistency.ReadCommitted
	ReadUncommitted    = consistency.ReadUncommitted
	ReadYourWrites     = consistency.ReadYourWrites
	Recovers           = consistency.Recovers
	RepeatableRead     = consistency.RepeatableRead
	SameEntries        = consistency.SameEntries
	Sequential         = consistency.Sequential
	Serializable       = consistency.Serializable
	SnapshotIsolation  = consistency.SnapshotIsolation
	StaysUp            = consistency.StaysUp
	StrictSerializable = consistency.StrictSerializable
	Unknown            = consistency.Unknown
	Unseen             = consistency.Unseen
	Valid              = consistency.Valid
)

// CheckerFunc calls [consistency.CheckerFunc].
func CheckerFunc(name string, g Guarantee, check func(context.Context, history.History) (Verdict, error)) Checker {
	return consistency.CheckerFunc(name, g, check)
}

// NewLedger calls [consistency.NewLedger].
func NewLedger(h history.History) *Ledger { return consistency.NewLedger(h) }

// These types are documented in package [record].
type (
	Application      = record.Application
	Checkout         = record.Checkout
	Event            = record.Event
	EventKind        = record.EventKind
	Executable       = record.Executable
	Finding          = record.Finding
	InvariantFailure = record.InvariantFailure
	Latency          = record.Latency
	Needs            = record.Needs
	OpCounts         = record.OpCounts
	Override         = record.Override
	Regions          = record.Regions
	Request          = record.Request
	Role             = record.Role
	Roles            = record.Roles
	RunInfo          = record.RunInfo
	Servers          = record.Servers
	Supervision      = record.Supervision
	Survival         = record.Survival
	Tuning           = record.Tuning
	Upgrade          = record.Upgrade
)

// These constants are documented in package [record].
const (
	CallRefused      = record.CallRefused
	ChildCrashed     = record.ChildCrashed
	ClientFailed     = record.ClientFailed
	ContainerRuntime = record.ContainerRuntime
	DiskFull         = record.DiskFull
	LocalRuntime     = record.LocalRuntime
	LogUnread        = record.LogUnread
	MembersUnused    = record.MembersUnused
	NativeRuntime    = record.NativeRuntime
	NodeApplied      = record.NodeApplied
	NodeCrashed      = record.NodeCrashed
	NodeKilled       = record.NodeKilled
	NodeLags         = record.NodeLags
	NodeLeads        = record.NodeLeads
	NodeLogged       = record.NodeLogged
	NodeRemoved      = record.NodeRemoved
	NodeStarted      = record.NodeStarted
	NodeStarting     = record.NodeStarting
	NodeStopped      = record.NodeStopped
	NodeThreaded     = record.NodeThreaded
	NodeUpgraded     = record.NodeUpgraded
	Noticed          = record.Noticed
	SettingSeen      = record.SettingSeen
	Reached          = record.Reached
	ReplicasInSync   = record.ReplicasInSync
	ReplicasRepaired = record.ReplicasRepaired
	WritesSynced     = record.WritesSynced
	Stalled          = record.Stalled
	StateOutsideDisk = record.StateOutsideDisk
	StepOmitted      = record.StepOmitted
	Unsimulated      = record.Unsimulated
	VirtualRuntime   = record.VirtualRuntime
	WaitsByClock     = record.WaitsByClock
	WritesDeferred   = record.WritesDeferred
)
