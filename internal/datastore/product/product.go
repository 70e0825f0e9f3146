// Package product declares what capsize knows about the datastores behind a protocol, however they are set up. The built-in targets and
// the clusters of users both start from it.
package product

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/hazard"
)

// Family describes the datastores that speak one protocol.
type Family struct {
	// Manual has what users must know about the datastore, besides what its other declarations say.
	Manual Manual
	// Title is the protocol as a sentence names it: "the Redis protocol", "AMQP".
	Title string
	// Words are the lower-case words in the name of an image or a program that suggest such a server: "postgres", "patroni". They say only
	// what is worth waiting for. The server's responses decide what it is.
	Words []string
	// WithoutAssertions are the programs that the vendor releases with an SDK for assertions compiled out. Unlike a project's own
	// programs, they do not keep a run from being valid.
	WithoutAssertions []string
	Probe             Probe
	// PeerPorts are the well-known ports between members. No probe is sent to them, because a stray connection can do harm.
	PeerPorts []int
	// About holds for every server of the family. It has the fields that [Family.Complete] reads, and in Recommended the Workload, Rate and
	// OpTimeout for a user's cluster. The promises are those of the safest configuration, because a setting that weakens them is what a
	// test is to find.
	About harness.About
	// SharesAdmin gives the protocol's admin commands to any server that speaks it. Otherwise only Compose projects get them, because a
	// server that merely imitates the protocol tends to lack them.
	SharesAdmin bool
	// JoinTime is how long a server with the vendor's timeouts may need to join a new cluster, if they can only join one after another.
	JoinTime time.Duration
	// CannotWipe and Harmless are as in nodes.Spec.
	CannotWipe string
	Harmless   []string
	// CannotMove returns the nodes.Spec.CannotMove of a server. It is nil if the servers can always address each other by name.
	CannotMove func(Launch) string
	// Login returns the login that the configuration of a server implies, or the zero value.
	Login func(Launch) Login
	// Examine asks a server what it is. It is repeated after an error, and may be called before the cluster has formed.
	Examine func(context.Context, Server) (Facts, error)
	// IsRejection reports whether an error of Examine lasts until the server is configured differently, as that for a wrong password does.
	// It may be nil.
	IsRejection func(error) bool
	// OpenSession is nil unless the servers speak SQL.
	OpenSession func(context.Context, Server) (Session, error)
	// Refusals are the known reasons for which a server of a user's project does not start.
	Refusals []Refusal
}

// Refusal is a reason for which a server exits during its start.
type Refusal struct {
	Log    string // a text that the server logs for this reason alone
	Advice string // what to change in the project
}

// ErrPeerPort is the error of Examine for a port that speaks the protocol, but only to other members. The server's other ports are tried.
var ErrPeerPort = errors.New("the port serves no clients")

// RejectionTimeout is how long a rejected request is retried while a cluster starts. Some entrypoints create the users only after their
// server has begun to listen.
const RejectionTimeout = 10 * time.Second

// Complete returns the description of a cluster, with what it leaves open taken from the family. A description with its own Source keeps
// its own Documented and Exclusions, even if it has none, because they are read from those pages.
func (f *Family) Complete(about harness.About) harness.About {
	if about.Promises == nil {
		about.Promises = f.About.Promises
	}
	if about.Source == "" {
		about.Source = f.About.Source
		about.Documented = f.About.Documented
		about.Exclusions = f.About.Exclusions
	}
	if about.KnownBugs == nil {
		about.KnownBugs = f.About.KnownBugs
	}
	if about.LabelMessages == nil {
		about.LabelMessages = f.About.LabelMessages
	}
	about.ManualRecovery = cmp.Or(about.ManualRecovery, f.About.ManualRecovery)
	about.Failover = cmp.Or(about.Failover, f.About.Failover)
	about.Startup = cmp.Or(about.Startup, f.About.Startup)
	about.Routed = about.Routed || f.About.Routed
	about.NoSnapshots = f.About.NoSnapshots
	return about
}

// Login is as whom clients log in. An empty field means the protocol's default.
type Login struct{ User, Password, Database string }

// Launch is how a server was started.
type Launch struct {
	Env  map[string]string // including that of the image
	Args []string          // the entrypoint and the command; an argument may be a whole shell script
	// ReadFile returns a file that the project mounts, by its path in the container, or "".
	ReadFile func(path string) string
}

// Variable returns the first of some environment variables that has a value. As in the official images, NAME_FILE may name a file that
// holds the value of NAME.
func (l Launch) Variable(names ...string) string {
	for _, name := range names {
		if value := l.Env[name]; value != "" {
			return value
		}
		if value := strings.TrimRight(l.ReadFile(l.Env[name+"_FILE"]), "\r\n"); value != "" {
			return value
		}
	}
	return ""
}

// Words returns the arguments, with each script split into its words and without their quotes.
func (l Launch) Words() []string {
	var words []string
	for i, arg := range l.Args {
		isScript := i > 0 && strings.HasPrefix(l.Args[i-1], "-") && !strings.HasPrefix(l.Args[i-1], "--") && strings.HasSuffix(l.Args[i-1], "c")
		if !isScript {
			words = append(words, arg)
			continue
		}
		for word := range strings.FieldsSeq(arg) {
			words = append(words, l.expand(strings.Trim(word, `"';`)))
		}
	}
	return words
}

// expand returns the value of a word that is one variable of the shell, and any other word unchanged.
func (l Launch) expand(word string) string {
	name, isVariable := strings.CutPrefix(word, "$")
	if !isVariable {
		return word
	}
	return l.Env[strings.Trim(name, "{}")]
}

// Flag returns the value of the last of some flags, such as "--dir", which may be written with a space or with "=".
func (l Launch) Flag(names ...string) (value string) {
	words := l.Words()
	for i, word := range words {
		for _, name := range names {
			if attached, found := strings.CutPrefix(word, name+"="); found {
				value = attached
			} else if word == name && i+1 < len(words) {
				value = words[i+1]
			}
		}
	}
	return value
}

// Server is a running server that responds to the family's protocol.
type Server struct {
	Launch
	Login Login       // the plan's, or else that of Family.Login
	Port  int         // on which it speaks the protocol
	Ports []int       // on which it listens, including Port
	TLS   *tls.Config // nil unless Port expects TLS
	// Dial connects to one of the Ports, without TLS.
	Dial func(ctx context.Context, port int) (net.Conn, error)
}

// Dialer returns a function that connects to Port, with TLS if the server expects it from the first byte. The protocols are offered by ALPN.
func (s Server) Dialer(protocols ...string) func(context.Context) (net.Conn, error) {
	return func(ctx context.Context) (net.Conn, error) {
		conn, err := s.Dial(ctx, s.Port)
		if err != nil || s.TLS == nil {
			return conn, err
		}
		config := s.TLS.Clone()
		config.NextProtos = protocols
		return tls.Client(conn, config), nil
	}
}

// Facts are what a server has said about itself. Only Name is required.
type Facts struct {
	Name    string // of the product, as its vendor writes it: "MariaDB Galera Cluster"
	Version string
	// IsMonitor is set for a server that manages a cluster and holds no data, such as Redis Sentinel. Its Name, Promises and Failover
	// then replace those of the servers that it manages.
	IsMonitor bool
	// IsBackend is set for a server that clients must reach through other servers of its datastore, as a shard behind a mongos.
	IsBackend bool
	// IsWitness is set for a member that only votes, and so does not know the settings of its cluster. Its Promises and Failover are ignored.
	IsWitness bool
	// Promises replace those of the family. They may depend on the product and its topology, but not on settings that weaken them.
	Promises []harness.Guarantee
	// Failover is how long the cluster needs to serve again after it has lost its leader, with the timeouts that it really has.
	Failover time.Duration
	// ManualRecovery is as in harness.About. It replaces that of the family, even if it is empty.
	ManualRecovery string
	// Source is the host from which the server copies all its data, if it is such a replica and the login may ask.
	Source string
	// IsPartial means that the server will say more when its cluster has formed.
	IsPartial bool
	// Data has the absolute paths of the directories in which the server keeps its data.
	Data []string
	// Settings has the values that decide what the cluster can lose, and when it stops.
	Settings []hazard.Setting
	// Listeners has the names of the ports for clients, if a client sees only the servers that have a listener with the same name.
	Listeners map[string]int
}
