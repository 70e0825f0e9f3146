package nights

import (
	"slices"
	"strings"
)

// NeverMet is a Sometimes or Reachable assertion that no run of a night has met.
type NeverMet struct {
	Target string `json:"target"`
	Marker string `json:"marker"`
}

func neverMetIn(tonight []Run) []NeverMet {
	var unmet []NeverMet
	isMet := map[NeverMet]bool{}
	for _, r := range tonight {
		for line := range strings.Lines(r.Unmet) {
			if m := (NeverMet{r.Target, strings.TrimSpace(line)}); !slices.Contains(unmet, m) {
				unmet = append(unmet, m)
			}
		}
		for line := range strings.Lines(r.Met) {
			isMet[NeverMet{r.Target, strings.TrimSpace(line)}] = true
		}
	}
	return slices.DeleteFunc(unmet, func(m NeverMet) bool { return isMet[m] })
}
