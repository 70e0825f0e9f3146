// Package diskreport says how the files of the replicas differ, and what the power losses have discarded.
package diskreport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// ScreenLines leaves room for the command and the prompt.
const ScreenLines = layout.ScreenLines - 3

// Options say what [Text] shows.
type Options struct {
	Selection []string // only the files that have one of these texts in their paths; nil means all
	Width     int
	Lines     int // the most lines, of which the power losses get up to half; 0 means no limit
	// IsForOthers quotes only the files that are named after the finding's key, which hold the test's own data. It also
	// names no flag of capsize.
	IsForOthers bool
}

func (o Options) selects(path string) bool {
	isInPath := func(text string) bool { return strings.Contains(path, text) }
	return len(o.Selection) == 0 || slices.ContainsFunc(o.Selection, isInPath)
}

// Text returns the report.
func Text(in figure.Input, c diskcopy.Cluster, o Options) string {
	differences, total := compare(in, c, o)
	moment := "at " + prose.At(c.At)
	if in.Info.Runtime != harness.VirtualRuntime {
		moment = "at the end of the run"
	}
	files := prose.Counted(total, "file")
	summary := fmt.Sprintf("%s of %s differed between replicas %s.", prose.Number(len(differences)), files, moment)
	if !slices.ContainsFunc(replicaSets(in, c.Disks), func(set []diskcopy.Disk) bool { return len(set) > 1 }) {
		summary = fmt.Sprintf("The disks had %s %s. No node has a replica to compare them with.", files, moment)
	}
	lines := append(layout.Wrap(summary, o.Width), gaps(c, o)...)

	losses := o.fit(lossBlocks(c.Losses, o), o.Lines/2, "earlier power loss", "earlier power losses")
	var blocks [][]string
	for _, d := range differences {
		blocks = append(blocks, d.lines(o))
	}
	room := 0
	if o.Lines > 0 {
		room = max(o.Lines-len(lines)-len(losses), 1)
	}
	lines = slices.Concat(lines, o.fit(blocks, room, "more file", "more files"), losses)
	for i := range lines {
		lines[i] = layout.Clip(lines[i], o.Width)
	}
	return strings.Join(lines, "\n") + "\n"
}

// fit joins the first blocks, as far as they fit into some lines. 0 means no limit.
func (o Options) fit(blocks [][]string, room int, one, several string) (lines []string) {
	hint := "; see --full"
	if o.IsForOthers {
		hint = ""
	}
	for i, block := range blocks {
		if room > 0 && i > 0 && len(lines)+len(block)+2 > room {
			noun := several
			if i == len(blocks)-1 {
				noun = one
			}
			return append(lines, fmt.Sprintf("… %s %s%s", prose.Number(len(blocks)-i), noun, hint))
		}
		if shown := max(room-3, 2); room > 0 && len(block) > shown+1 { // the first one is shown in any case
			block = append(block[:shown:shown], fmt.Sprintf("  … %d more%s", len(block)-shown, hint))
		}
		if i == 0 {
			lines = append(lines, "")
		}
		lines = append(lines, block...)
	}
	return lines
}

// gaps says what the copy lacks.
func gaps(c diskcopy.Cluster, o Options) (lines []string) {
	omitted := 0
	for _, disk := range c.Disks {
		if disk.Error != "" {
			text := layout.Clean("Some files of "+disk.Node+" are missing: "+disk.Error, layout.MaxLineLength)
			lines = append(lines, layout.Wrap(text, o.Width)...)
		}
		for i := range disk.Files {
			if disk.Files[i].IsOmitted() {
				omitted++
			}
		}
	}
	if omitted > 0 && !o.IsForOthers {
		lines = append(lines, "Only a checksum was kept of "+prose.Counted(omitted, "large file")+".")
	}
	return lines
}

// lossBlocks describes the power losses, the latest first.
func lossBlocks(losses []diskcopy.Loss, o Options) (blocks [][]string) {
	for _, loss := range slices.Backward(losses) {
		subject := fmt.Sprintf("The power loss of %s at %s", layout.Clean(loss.Node, 40), prose.At(loss.At))
		block := []string{subject + " discarded:"}
		for _, change := range loss.Changes {
			if o.selects(change.Path) {
				text := describeChange(change)
				block = append(block, "  "+clipPath(change.Path, o.Width-4-layout.Width(text))+": "+text)
			}
		}
		if len(loss.Changes) == 0 && len(o.Selection) == 0 {
			blocks = append(blocks, []string{subject + " discarded nothing."})
		} else if len(block) > 1 {
			blocks = append(blocks, block)
		}
	}
	return blocks
}

func describeChange(c diskcopy.Change) string {
	switch c.Kind {
	case diskcopy.LostCreation:
		return "its directory entry, so it is gone"
	case diskcopy.LostRemoval:
		return "its removal or rename, so it is back"
	case diskcopy.LostReplacement:
		return "its replacement, so the old one is back"
	case diskcopy.LostWrites:
	}

	var parts []string
	number := func(bytes int64) string { return prose.Number(int(bytes)) }
	if c.Discarded > 0 {
		parts = append(parts, fmt.Sprintf("%s of %s unsynced B", number(c.Discarded), number(c.Unsynced)))
	}
	if c.IsTorn {
		parts = append(parts, "torn")
	}
	if c.SizeBefore != c.SizeAfter {
		parts = append(parts, fmt.Sprintf("size %s → %s", number(c.SizeBefore), number(c.SizeAfter)))
	}
	return strings.Join(parts, ", ")
}

// clipPath keeps the end of a path, which tells files apart.
func clipPath(path string, width int) string {
	runes := []rune(layout.Clean(path, layout.MaxLineLength))
	if width = max(width, 20); len(runes) > width {
		return "…" + string(runes[len(runes)-width+1:])
	}
	return string(runes)
}
