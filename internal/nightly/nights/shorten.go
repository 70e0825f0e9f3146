package nights

import "fmt"

// Shorten makes one line of the runs in virtual time that found no failure in an earlier night, for each test and each verdict. A
// night makes tens of thousands of them, and all that later ones need is their number, their means and the last seed. [Judge] says the same.
// Repeated seeds keep their lines, because they can show a fix.
func Shorten(history []Run, tonight string) []Run {
	type kind struct {
		Run
		outcomes string
		hasLoss  bool
	}
	at := map[kind]int{}
	var kept []Run
	for _, r := range Latest(history) {
		if r.Night == tonight || !r.Virtual || r.Failed() || r.Repeat || r.Refused || r.Bug != "" {
			kept = append(kept, r)
			continue
		}
		alike := kind{Run: r, hasLoss: r.hasAllowedLoss()}
		alike.Observed = nil
		if r.isTracked() {
			alike.outcomes = fmt.Sprint(r.Observations())
		}
		alike.Seed, alike.Runs, alike.Took, alike.Failure, alike.What, alike.Folder, alike.Command = 0, 0, 0, Fingerprint{}, "", "", ""
		alike.Unsimulated = ""
		alike.LeftOut = ""
		alike.Met = ""
		alike.Unmet = ""
		alike.Anomalies = ""
		alike.Injected = ""
		alike.Selected = ""
		alike.Warnings = ""
		alike.WarningHashes = ""
		alike.Operations = 0
		alike.Strikes = 0
		alike.Available = Mean{}
		alike.P99 = Mean{}
		if i, known := at[alike]; known {
			kept[i].Runs = kept[i].count() + r.count()
			kept[i].Seed = max(kept[i].Seed, r.Seed)
			kept[i].Operations += r.Operations
			kept[i].Strikes += r.Strikes
			kept[i].Took += r.Took
			kept[i].Available = kept[i].Available.With(r.Available)
			kept[i].P99 = kept[i].P99.With(r.P99)
			continue
		}
		at[alike] = len(kept)
		kept = append(kept, r)
	}
	return kept
}

// count returns how many runs a line of the history stands for.
func (r Run) count() int { return max(r.Runs, 1) }
