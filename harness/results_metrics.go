package harness

import (
	"iter"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/availability"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// WrongOps returns the Index of each operation that a finding proves wrong: all of them if the check names them, and
// otherwise those that its example and its proofs mark.
func (res *Results) WrongOps() map[int]bool { return facts.WrongOps(res.Findings) }

// ClientTime divides the time of the clients among their calls, in no order. A call owns the time until the next call of
// its client, and the last one the time until the load ends. A client is a process number modulo the number of clients;
// if that is not known, as for a history from elsewhere, there are no spans. The final reads do not count, and neither do
// calls that were rate limited. Most workers of an [Application] are idle, so all those of a node count as one client.
func (res *Results) ClientTime(h history.History, info RunInfo) iter.Seq[record.Span] {
	return facts.ClientTime(h, info, res.WrongOps())
}

// Timeline returns when each node served reads and writes, for reports. The type of its result is not part of the API. It is empty for
// a history that does not say how many clients it had.
func (res *Results) Timeline(h history.History, info RunInfo) availability.Timeline {
	return facts.Timeline(h, info, res.WrongOps())
}
