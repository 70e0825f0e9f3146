package harness

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// searchedLog is how many bytes at the end of each log are searched for a [Signature].
const searchedLog = 16 << 20

// RecognizeBugs sets the KnownBug of each violation that has the signature of one of a target's [About].KnownBugs. It reads the nodes'
// logs from the run's directory, so the cluster must have stopped.
func (res *Results) RecognizeBugs(target Target, folder store.Folder) {
	if res.Verdict != Invalid || res.Recorded == nil {
		return
	}
	logs := sync.OnceValue(func() (all []byte) {
		for _, node := range res.Nodes {
			log, _ := folder.NodeLogs(node, searchedLog) // without it, the bug is only not recognized
			all = append(all, log...)
		}
		return all
	})

	version := res.Recorded.Info.Versions["server"]
	bugs := AboutOf(target).KnownBugs
	for i := range res.Findings {
		f := &res.Findings[i]
		for _, bug := range bugs {
			if facts.IsViolation(f) && !bug.IsFixedIn(version) && bug.Signature.matches(f, res, logs) {
				f.KnownBug = record.BugReference{Title: bug.Title, Page: bug.Page}
				break
			}
		}
	}
}

func (s Signature) matches(f *Finding, res *Results, logs func() []byte) bool {
	isCause := func(fault record.FaultResult) bool {
		return fault.TookEffect && slices.Contains(s.Faults, faultname.Kind(fault.Fault))
	}
	hasError := func(op record.OpResult) bool { return strings.Contains(op.Error, s.Error) }
	quotesText := func(f Finding) bool { return strings.Contains(f.Log, s.Log) }

	switch {
	case !slices.Contains(s.Anomalies, f.Name):
		return false
	case len(s.Faults) > 0 && !slices.ContainsFunc(res.Faults, isCause):
		return false
	case s.Error != "" && !slices.ContainsFunc(f.Ops, hasError):
		return false
	case s.Log == "" || quotesText(*f):
		return true
	case f.Crash != "" && (nodelog.KindOf(f.Log) != nodelog.NoFailure || slices.ContainsFunc(res.Findings, quotesText)):
		return false // a panic has its own message, and so has the other crash
	}
	return bytes.Contains(logs(), []byte(s.Log))
}

// IsFixedIn reports whether a server, such as "etcd 3.6.14", is known not to have the bug.
func (b KnownBug) IsFixedIn(server string) bool {
	return b.FixedIn != "" && slices.Compare(versionIn(server), versionIn(b.FixedIn)) >= 0
}

var dottedNumber = regexp.MustCompile(`\d+(\.\d+)+`)

// versionIn returns the parts of the first version in a text, or nil.
func versionIn(text string) (parts []int) {
	for part := range strings.FieldsFuncSeq(dottedNumber.FindString(text), func(r rune) bool { return r == '.' }) {
		number, _ := strconv.Atoi(part) // a part that overflows counts as the largest number
		parts = append(parts, number)
	}
	return parts
}
