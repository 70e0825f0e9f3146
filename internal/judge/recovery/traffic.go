package recovery

import (
	"math"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/pacing"
)

// TrafficFactor is by how much the traffic of a link must fall below its lowest usual level, or rise above its highest.
const TrafficFactor = 10

// Route is the direction from one service to another.
type Route struct {
	From string `json:"from"`
	To   string `json:"to"`
}

// Link has the traffic between a service and a dependency, in one direction.
type Link struct {
	Route
	// CarriesRequests is true if the sender is known to be the user. Responses may grow with the data, so only this traffic must not rise.
	CarriesRequests bool `json:"carries_requests,omitempty"`
	// Alternatives are the routes that can take its traffic over, because they lead to or from another instance of the same service.
	Alternatives []Route `json:"alternatives,omitempty"`
	// Bytes has what was delivered in each second of the load. It ends early if the counters could not be read.
	Bytes []int64 `json:"bytes"`
}

// Links is what run.json has about the traffic of a run.
type Links struct {
	All []Link `json:"links"`
}

// LinkProfile has the extremes of a link's traffic among the seconds of a period, in bytes for each request of the load.
type LinkProfile struct {
	Route
	Lowest  float64 `json:"lowest"`
	Highest float64 `json:"highest"`
}

// level is the traffic of a link in one second in which requests were sent.
type level struct {
	end      time.Duration
	bytes    int64
	requests int
}

type levels []level

func (p Period) levelsOf(link Link) (all levels) {
	first := int((p.From + time.Second - 1) / time.Second)
	for second := first; second < min(len(link.Bytes), int(p.To/time.Second)); second++ {
		from := time.Duration(second) * time.Second
		if requests := len(p.Between(from, from+time.Second).Ops); requests > 0 {
			all = append(all, level{from + time.Second, link.Bytes[second], requests})
		}
	}
	return all
}

func (all levels) perRequest() float64 {
	var sum level
	for _, l := range all {
		sum.bytes += l.bytes
		sum.requests += l.requests
	}
	return float64(sum.bytes) / float64(max(sum.requests, 1))
}

// minLevels is how many seconds show that a link has steady traffic.
const minLevels = 3

func (p Period) linkProfiles() (profiles []LinkProfile) {
	for _, link := range p.Links {
		all := p.levelsOf(link)
		if len(all) < minLevels {
			continue
		}
		profile := LinkProfile{Route: link.Route, Lowest: math.Inf(1)}
		for i := range all {
			profile.Lowest = min(profile.Lowest, all[i:i+1].perRequest())
			profile.Highest = max(profile.Highest, all[i:i+1].perRequest())
		}
		profiles = append(profiles, profile)
	}
	return profiles
}

// SteadyLinks returns the links that had traffic in every second of the period, and their alternatives. The others, such as those of a
// periodic job, have no usual level.
func (p Period) SteadyLinks() []Link {
	profile := Profile{Links: p.linkProfiles()}
	isSteady := func(route Route) bool { return profile.on(route).Lowest > 0 }
	return slices.DeleteFunc(slices.Clone(p.Links), func(l Link) bool { return !isSteady(l.Route) && !slices.ContainsFunc(l.Alternatives, isSteady) })
}

// on returns the zero value for a link without a profile.
func (p Profile) on(route Route) LinkProfile {
	if at := slices.IndexFunc(p.Links, func(l LinkProfile) bool { return l.Route == route }); at >= 0 {
		return p.Links[at]
	}
	return LinkProfile{}
}

// flow is the traffic of a link, with the range that is usual for it.
type flow struct {
	link            Link
	lowest, highest float64
}

func (n Norm) flowOf(link Link) flow {
	f := flow{link: link, lowest: math.Inf(1)}
	for _, profile := range n.profiles {
		f.lowest = min(f.lowest, profile.on(link.Route).Lowest)
		f.highest = max(f.highest, profile.on(link.Route).Highest)
	}
	return f
}

func (f flow) deviates(some levels) bool {
	level := some.perRequest()
	hasRisen := f.link.CarriesRequests && len(f.link.Alternatives) == 0 && level > f.highest*TrafficFactor
	return len(some) > 0 && (level < f.lowest/TrafficFactor || hasRisen)
}

// looksUsual is also true if an alternative has taken the traffic over, as after a failover.
func (f flow) looksUsual(p Period, baseline Profile) bool {
	latest := p.Last(max(p.Tail().Length()/lastingParts, pacing.MinRest))
	hasTakenOver := func(other Link) bool {
		return slices.Contains(f.link.Alternatives, other.Route) && latest.levelsOf(other).perRequest() > baseline.on(other.Route).Highest+f.lowest/2
	}
	return !f.deviates(latest.levelsOf(f.link)) || slices.ContainsFunc(p.Links, hasTakenOver)
}

func (f flow) lasts(p Period) bool {
	tail := p.Tail().levelsOf(f.link)
	for i := range lastingParts {
		if !f.deviates(tail[i*len(tail)/lastingParts : (i+1)*len(tail)/lastingParts]) {
			return false
		}
	}
	return true
}

// endOfDeviation returns the end of the last second that deviated.
func (f flow) endOfDeviation(p Period) time.Duration {
	for _, l := range slices.Backward(p.levelsOf(f.link)) {
		if f.deviates(levels{l}) {
			return l.end
		}
	}
	return p.From
}

// ComesBack reports whether the traffic of a route had fallen at the end of a period, and is at its usual level at the end of a later one.
func (n Norm) ComesBack(route Route, earlier, later Period) bool {
	f := n.flowOn(route, earlier)
	before := earlier.Last(pacing.MinRest).levelsOf(f.link)
	after := later.Last(pacing.MinRest).levelsOf(f.link)
	return f.deviates(before) && before.perRequest() < f.lowest && len(after) > 0 && !f.deviates(after)
}

// flowOn returns the flow of one of the links of a period.
func (n Norm) flowOn(route Route, p Period) flow {
	at := slices.IndexFunc(p.Links, func(l Link) bool { return l.Route == route })
	return n.flowOf(p.Links[at])
}
