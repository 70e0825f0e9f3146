package wire

import "fmt"

// Heartbeat labels a leader's heartbeat.
func Heartbeat(term uint64) Label {
	return Label{Kind: "heartbeat", Term: term, FromLeader: true, Rank: RankHeartbeat}
}

// HeartbeatResponse labels the response to a [Heartbeat].
func HeartbeatResponse(term uint64, accepted bool) Label {
	return response("heartbeat", term, accepted, RankHeartbeat)
}

// AppendEntries labels a request to append entries. [Entries] and [Commit] return its details.
func AppendEntries(term uint64) Label {
	return Label{Kind: "append entries", Term: term, FromLeader: true, Rank: RankReplication}
}

// AppendResponse labels the response to [AppendEntries].
func AppendResponse(term uint64, accepted bool) Label {
	return response("entries", term, accepted, RankReplication)
}

// CommitUpdate labels an append without entries, which only carries the commit index.
func CommitUpdate(term, commit uint64) Label {
	return Label{Kind: "commit update", Term: term, Detail: Commit(commit), FromLeader: true, Rank: RankHeartbeat}
}

// Append labels a request to append count entries, or none, after the index previous.
func Append(term, previous, count, commit uint64) Label {
	if count == 0 {
		return CommitUpdate(term, commit)
	}
	return AppendEntries(term).With(Entries(previous, count)).With(Commit(commit))
}

// InstallSnapshot labels a snapshot that ends at an index.
func InstallSnapshot(term, index uint64) Label {
	return Label{Kind: "install snapshot", Term: term, Detail: fmt.Sprint("up to entry ", index), FromLeader: true, Rank: RankRecovery}
}

// The ballots of an election.
const (
	Vote    = "vote"
	PreVote = "pre-vote"
)

// VoteRequest labels a request for a [Vote] or a [PreVote] from a candidate with the given last entry.
func VoteRequest(ballot string, term, lastIndex, lastTerm uint64) Label {
	return Label{Kind: ballot + " request", Term: term, Detail: fmt.Sprintf("last entry %d of term %d", lastIndex, lastTerm), Rank: RankElection}
}

// VoteResponse labels the response to a [VoteRequest].
func VoteResponse(ballot string, term uint64, granted bool) Label {
	if granted {
		return Label{Kind: ballot + " granted", Term: term, Rank: RankElection}
	}
	return Label{Kind: ballot + " refused", Term: term, Rank: RankElection}
}

// TimeoutNow labels a leader's request that a follower start an election.
func TimeoutNow(term uint64) Label { return Label{Kind: "timeout now", Term: term, Rank: RankElection} }

// Proposal labels entries that a follower forwards to its leader.
func Proposal() Label { return Label{Kind: "proposal", Rank: RankRequest} }

// Entries describes count entries after the index previous.
func Entries(previous, count uint64) string {
	if count == 1 {
		return fmt.Sprint("entry ", previous+1)
	}
	return fmt.Sprintf("entries %d to %d", previous+1, previous+count)
}

// Commit describes a commit index.
func Commit(index uint64) string { return fmt.Sprint("commit ", index) }

// LastEntry describes where a follower's log ends.
func LastEntry(index uint64) string { return fmt.Sprint("last entry ", index) }

func response(subject string, term uint64, accepted bool, rank Rank) Label {
	if accepted {
		return Label{Kind: subject + " accepted", Term: term, Rank: rank}
	}
	return Label{Kind: subject + " rejected", Term: term, Rank: RankRecovery}
}
