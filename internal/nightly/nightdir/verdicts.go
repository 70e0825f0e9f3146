package nightdir

import (
	"errors"
	"io/fs"
	"maps"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
)

// Verdict is the result of a nightly run. It is stored, because the history alone does not say which tests and shards were missing.
type Verdict struct {
	Exit     int    `json:"exit"`
	Headline string `json:"headline"`
	Finished bool   `json:"finished"`
	Shard    string `json:"shard,omitempty"`
	// LostData is set if a run lost acknowledged writes without failing the night.
	LostData bool `json:"lost_data,omitempty"`
	// Spent is the night's time. Earlier releases did not store it.
	Spent time.Duration `json:"spent_ns,omitempty"`
}

// VerdictOf returns the verdict that [nights.Judge] has reached.
func VerdictOf(n nights.Night) Verdict {
	lostData := slices.ContainsFunc(n.Allowed, nights.Failure.LosesData)
	return Verdict{
		Exit: n.Exit, Headline: n.Headline, Finished: n.Finished, Shard: n.Shard, LostData: lostData, Spent: n.Spent,
	}
}

// Verdicts has verdicts by the names of their nights.
type Verdicts map[string]Verdict

// ReadVerdicts returns the verdicts that a directory has stored. Earlier releases stored none.
func ReadVerdicts(dir string) (Verdicts, error) {
	var stored Verdicts
	err := store.Folder{Dir: dir}.ReadJSON(VerdictsFile, &stored)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, advice.Refuse("%v", err).Try("remove that file; the verdicts of earlier nightly runs are then derived from their runs")
	}
	if stored == nil {
		return Verdicts{}, nil
	}
	return stored, nil
}

// AddTo stores the verdicts in a directory, and keeps those of its other nights.
func (v Verdicts) AddTo(dir string) error {
	all, err := ReadVerdicts(dir)
	if err != nil {
		return err
	}
	maps.Copy(all, v)
	return store.Folder{Dir: dir}.WriteJSON(VerdictsFile, all)
}

// Complete adds the verdict of a directory's last night, and judges each night of its history that has none.
func (v Verdicts) Complete(last nights.Night, history []nights.Run) {
	v[last.Name] = VerdictOf(last)

	byNight := map[string][]nights.Run{}
	for _, r := range history {
		byNight[r.Night] = append(byNight[r.Night], r)
	}

	var before []nights.Run
	for _, name := range slices.Sorted(maps.Keys(byNight)) {
		runs := byNight[name]
		if _, isKnown := v[name]; !isKnown {
			state := nights.State{Name: name, Finished: true, FailOn: last.FailOn}
			v[name] = VerdictOf(nights.Judge(state, slices.Concat(before, runs)))
		}

		// Later verdicts need only the failures and the counts. Shorten reduces simulated runs to those, so all are passed as such.
		for i := range runs {
			runs[i].Virtual = true
		}
		before = append(before, nights.Shorten(runs, "")...)
	}
}
