package product

// Probe recognizes the port on which a datastore serves clients.
type Probe struct {
	Rank Rank
	// Request is the first message of a new connection. It is empty for the ranks [OverHTTP] and [Greeting].
	Request string
	// Matches reports whether the beginning of a reply comes from a server of the family.
	Matches func(reply []byte) bool
	// IsForClients is set if ports for peers send a matching reply too. Each call of send opens a new connection.
	IsForClients func(reply []byte, send Sender) bool
	// Finish is set if a server takes offence at a connection that is closed after its greeting. send uses that connection.
	Finish func(greeting []byte, send Sender)
}

// Sender sends a message, and returns the beginning of the reply.
type Sender func(message string) (reply []byte)

// Rank says when a probe is tried. The order matters, because a server may crash on, or wait for the rest of, another protocol's message.
// A port that speaks several protocols, and a node that runs several datastores, count as the one with the lowest rank.
type Rank int

const (
	// Fragile is for servers that often crash on other input. Its request is the first that a port gets, so only one family can have it.
	Fragile Rank = iota - 4
	// OverHTTP is for servers that are recognized by their response to GET /version.
	OverHTTP
	// BesideGRPC is for servers that may serve gRPC on the same port.
	BesideGRPC
	// Greeting is for servers that speak first.
	Greeting
	// Ordinary is for servers that wait for a request of their own, and reject any other. It is the zero value.
	Ordinary
	// Short is for a request that is so short that other servers wait for the rest of it.
	Short
)
