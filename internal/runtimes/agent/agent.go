package agent

import (
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/server"
)

// Service is the name of the agent as a service: capsize node agent -listen 0.0.0.0:7070.
const Service = server.Service

// TokenVariable is the environment variable with the secret that every command must carry, of at least 16 bytes.
const TokenVariable = server.TokenVariable

// Config tells the agent about its cluster. It must be sent before the first fault.
type Config = server.Config

// State lists all faults of the packets that arrive at this node. A new state replaces the old one, so a fault that
// it does not list is healed. Drop wins over Refuse, and both win over Shape.
type State struct {
	Drop   []string `json:"drop,omitempty"`   // peers whose packets are dropped
	Refuse []string `json:"refuse,omitempty"` // peers whose packets are rejected, by a TCP reset or ICMP
	// Shape delays, loses at random and rate-limits the packets of a peer. Reset is ignored, because a reset happens
	// once and does not last; see [Client.ResetConnections].
	Shape map[string]harness.Shaping `json:"shape,omitempty"`
	// ClientsCut drops all packets between the client ports and clients. Peers and this node itself are not clients.
	ClientsCut bool `json:"clients_cut,omitempty"`
	// ResponsesCut drops only the data that is sent to clients. They can still connect and send requests.
	ResponsesCut bool `json:"responses_cut,omitempty"`
	// PoweredOff drops all packets from and to peers. A connection that tries to send to a peer is destroyed without a packet.
	PoweredOff bool `json:"powered_off,omitempty"`
}

// Counters count bytes of IP packets, except for Resets, since the agent started. They never decrease.
type Counters struct {
	// Peers is by the sending peer. Passed reached the datastore. Held was dropped or refused, or was still delayed
	// when the link was cut. Lost was dropped at random, or because the delay queue was full. Delayed was delivered
	// late.
	Peers map[string]harness.Traffic `json:"peers"`
	// Clients counts both directions between the client ports and clients: Passed, and Held by ClientsCut or ResponsesCut.
	Clients harness.Traffic `json:"clients"`
}

// What the agent understands has the same fields.
var (
	_ = server.Shaping(harness.Shaping{})
	_ = server.Traffic(harness.Traffic{})
)

// The features that [Client.Features] reports.
const (
	FeatureCut     = server.FeatureCut
	FeatureRefuse  = server.FeatureRefuse
	FeatureLoss    = server.FeatureLoss
	FeatureDelay   = server.FeatureDelay // and jitter
	FeatureRate    = server.FeatureRate
	FeatureReset   = server.FeatureReset
	FeatureClients = server.FeatureClients
)
