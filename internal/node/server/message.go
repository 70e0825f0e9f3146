package server

import (
	"encoding/json"
	"net/netip"
	"time"
)

// Service is the name of the agent as a service: capsize node agent -listen 0.0.0.0:7070.
const Service = "agent"

// TokenVariable is the environment variable with the secret that every command must carry, of at least 16 bytes.
const TokenVariable = "CAPSIZE_AGENT_TOKEN"

// The commands.
const (
	Configure         = "configure"
	Apply             = "apply"
	Count             = "counters"
	Features          = "features"
	Addresses         = "addresses"
	Probe             = "probe"
	Probed            = "probed"
	Reset             = "reset"
	Disconnect        = "disconnect"
	StopDisconnecting = "stop disconnecting"
	FillDisk          = "fill disk"
	FreeDisk          = "free disk"
	DiskSpace         = "disk space"
	AwaitFullDisk     = "await full disk"
	ShiftClock        = "shift clock"
	WaitsByClock      = "waits by clock"
	ListSockets       = "list sockets"
	Fence             = "fence"
	Relocate          = "relocate"
	Tunnel            = "tunnel" // its connection stays open after the answer
)

// MaxMessage is the size of the largest request or answer in bytes.
const MaxMessage = 1 << 20

// Request is a command. It has its own connection, on which the secret and a line feed come first.
type Request struct {
	Command string          `json:"command"`
	Input   json.RawMessage `json:"input,omitempty"`
}

// Answer is the answer to a [Request]. The agent closes the connection after it.
type Answer struct {
	Output json.RawMessage `json:"output,omitempty"`
	Error  string          `json:"error,omitempty"`
}

// WrongToken is the error of an [Answer] to a request without the secret.
const WrongToken = "wrong token"

// Config tells the agent about its cluster. It must be sent before the first fault.
type Config struct {
	Peers map[string]netip.Addr `json:"peers"` // an address of each other node, by name
	// Others are the other addresses of these nodes. Faults apply to all: with IPv6, a node has three.
	Others      map[string][]netip.Addr `json:"others,omitempty"`
	ClientPorts []int                   `json:"client_ports"` // ports of the datastore on this node, TCP or UDP
	Seed        uint64                  `json:"seed"`         // of the random jitter
}

// State has the faults of agent.State.
type State struct {
	Drop         []string           `json:"drop"`
	Refuse       []string           `json:"refuse"`
	Shape        map[string]Shaping `json:"shape"`
	ClientsCut   bool               `json:"clients_cut"`
	ResponsesCut bool               `json:"responses_cut"`
	PoweredOff   bool               `json:"powered_off"`
}

// Counters has the counters of agent.Counters.
type Counters struct {
	Peers   map[string]Traffic `json:"peers"`
	Clients Traffic            `json:"clients"`
}

// Shaping has the fields of harness.Shaping.
type Shaping struct {
	Delay, Jitter time.Duration
	Loss          float64
	Rate          int64
	Reset         bool
}

// Traffic has the fields of harness.Traffic.
type Traffic struct{ Passed, Held, Resets, Delayed, Lost int64 }

// The features that a kernel may lack.
const (
	FeatureCut     = "cut"
	FeatureRefuse  = "refuse"
	FeatureLoss    = "loss"
	FeatureDelay   = "delay" // and jitter
	FeatureRate    = "rate"
	FeatureReset   = "reset"
	FeatureClients = "clients"

	FeatureDisconnect = "disconnect"
)
