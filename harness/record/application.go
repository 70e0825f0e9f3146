package record

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
)

// Application marks a target whose clients reach a service with dependencies, rather than a datastore. Its requests keep arriving while
// earlier ones hang, its recovery from each fault is checked under that load, and its results have a [FailureSpread].
type Application struct {
	// Requests are sent beside the workload's calls, by a harness.RequestClient.
	Requests []Request `json:"requests,omitempty"`
	// Dependencies names the roles that other roles use. The remaining roles handle the clients' requests or do background work.
	Dependencies []string `json:"dependencies,omitempty"`
	// Upstreams names those of the remaining roles that another role connects to, such as the service behind a proxy.
	Upstreams []string `json:"upstreams,omitempty"`
}

// Request is an operation that belongs to no datatype, so only its success is checked. In the history, it has its name as F, and no key.
type Request struct {
	Name   string `json:"name"`
	Writes bool   `json:"writes,omitempty"` // it may change data
}

// FailureSpread says how the failure of each service of an [Application] affected each request. The types of its fields are not part
// of the API, but its JSON form is. Its times are in nanoseconds since the start of the load.
//
//   - requests has the name of each column, and its sent, served and median_ns in the time without faults.
//   - untested names the services whose faults no request noticed.
//   - rows has the services that failed, the kinds of their faults, the IDs of those faults, and one of cells for each request. If only
//     some replicas failed, hit and replicas count them.
//   - A cell has its period from_ns to to_ns, the counts sent, served and rate_limited, median_ns, the most frequent error, and the flags
//     noticed and required. Its outcome is served, slow, deferred, pending, failed, hung, rate-limited, masked or too-few.
//   - The recovery of a cell, if it was measured, has the time of the heal in heal_ns, and the duration after_ns. Its state is recovered,
//     stuck, or interrupted if the next fault or the end of the load came first.
type FailureSpread impact.Grid

// RecoveryUnderLoad says how the recovery of an [Application] was tested. Times are relative to [RunInfo].Origin.
type RecoveryUnderLoad struct {
	// Timeout is how soon after a heal the application had to recover.
	Timeout time.Duration `json:"timeout_ns"`
	// ShowsWork is true if the workload's reads show which writes have been applied.
	ShowsWork bool `json:"shows_work,omitempty"`
	// Relieved is when the load was reduced to one request at a time, because the application had not recovered. It is 0 otherwise.
	Relieved time.Duration `json:"relieved_ns,omitempty"`
	// Resumed is when the load resumed after that, to show whether the application can sustain it without a fault. It is 0 if it did not.
	Resumed time.Duration `json:"resumed_ns,omitempty"`
	// Unready is the member that never became ready after a heal, or else the first one that did so only after the Timeout.
	Unready *UnreadyMember `json:"unready,omitempty"`
	// Traffic has the links to and from dependencies that were in steady use before the first fault. Its type is not part of the API.
	Traffic *recovery.Links `json:"traffic,omitempty"`
}

// UnreadyMember is a node of an [Application] that was not ready when the time for a recovery was over.
type UnreadyMember struct {
	Node   string `json:"node"`
	Reason string `json:"reason"`
	Log    string `json:"log,omitempty"` // its last lines
	// At is when it was last seen not to be ready.
	At time.Duration `json:"at_ns"`
	// ReadyAt is when it was ready after all, or 0.
	ReadyAt time.Duration `json:"ready_at_ns,omitempty"`
}

// Control is what a simulated [Application] did under the same load without faults.
type Control struct {
	// Until is when that load ended.
	Until time.Duration `json:"until_ns"`
	// Profiles describes the times in which the run itself differed from its baseline. The type of its elements is not part of the API.
	Profiles []recovery.Profile `json:"profiles,omitempty"`
	Crashes  []Event            `json:"crashes,omitempty"`
	Unready  string             `json:"unready,omitempty"` // a node that was not ready at the end
	// Error says why the control shows nothing, or is "".
	Error string `json:"error,omitempty"`

	// UnderFullLoad is the result of a second control, with the faults, for a run that recovered after its load had been relieved. It says
	// whether the application recovered in the same time without that relief.
	UnderFullLoad ControlOutcome `json:"under_full_load,omitempty"`
}

// ControlOutcome says whether an application recovered in a control. It is "" if that was not tested.
type ControlOutcome string

// The outcomes.
const (
	ControlRecovered    ControlOutcome = "recovered"
	ControlNotRecovered ControlOutcome = "not-recovered"
)

// onlyService names the service of an application without roles.
const onlyService = "server"

// Services returns the services of a run that has an Application. The type of its result is not part of the API.
func (info RunInfo) Services() []impact.Service {
	if len(info.Roles) == 0 {
		return []impact.Service{{Name: onlyService, Nodes: info.Nodes, ServesClients: true}}
	}
	var services []impact.Service
	for _, role := range info.Roles {
		services = append(services, impact.Service{
			Name: role.Name, Nodes: role.Nodes, ServesClients: role.ServesClients,
			IsDependency: slices.Contains(info.Application.Dependencies, role.Name),
		})
	}
	return services
}

// RequestNames returns the datatype's operations and the named calls of a run that has an Application.
func (info RunInfo) RequestNames() []string {
	names := slices.Clone(info.Kinds)
	for _, request := range info.Application.Requests {
		if !slices.Contains(names, request.Name) {
			names = append(names, request.Name)
		}
	}
	return names
}
