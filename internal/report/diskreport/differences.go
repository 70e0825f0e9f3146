package diskreport

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// difference is a path whose file is not the same on all nodes of a role.
type difference struct {
	path      string
	versions  []version
	relevance relevance
}

// version is what some nodes have.
type version struct {
	nodes []string
	file  *diskcopy.File // nil if they lack it
}

// relevance orders the differences.
type relevance int

const (
	namedAfterKey relevance = iota // of the first finding
	namedInLog                     // of that finding
	hitByPowerLoss
	holdsKey
	unrelated
)

// compare returns the differences, the most relevant first, and the number of paths.
func compare(in figure.Input, c diskcopy.Cluster, o Options) (all []difference, total int) {
	for _, replicas := range replicaSets(in, c.Disks) {
		byPath := map[string][]*diskcopy.File{}
		for i, disk := range replicas {
			for j := range disk.Files {
				if name := disk.Files[j].Path; o.selects(name) {
					if byPath[name] == nil {
						byPath[name] = make([]*diskcopy.File, len(replicas))
					}
					byPath[name][i] = &disk.Files[j]
				}
			}
		}

		total += len(byPath)
		for _, name := range slices.Sorted(maps.Keys(byPath)) {
			d := difference{path: name}
			for i, file := range byPath[name] {
				d.add(replicas[i].Node, file)
			}
			if len(d.versions) > 1 {
				d.relevance = d.relevanceTo(in, c.Losses)
				all = append(all, d)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b difference) int { return cmp.Compare(a.relevance, b.relevance) })
	return all, total
}

// replicaSets groups the disks by the roles of their nodes. It leaves out a disk that several nodes share.
func replicaSets(in figure.Input, disks []diskcopy.Disk) (sets [][]diskcopy.Disk) {
	groups := [][]string{in.Info.Nodes}
	if len(in.Info.Roles) > 0 {
		groups = nil
		for _, role := range in.Info.Roles {
			groups = append(groups, role.Nodes)
		}
	}
	for _, nodes := range groups {
		isOther := func(d diskcopy.Disk) bool { return !slices.Contains(nodes, d.Node) }
		sets = append(sets, slices.DeleteFunc(slices.Clone(disks), isOther))
	}
	return sets
}

func (d *difference) add(node string, file *diskcopy.File) {
	i := slices.IndexFunc(d.versions, func(v version) bool {
		return v.file == file || v.file != nil && file != nil && v.file.Sum == file.Sum && v.file.Size == file.Size
	})
	if i < 0 {
		i, d.versions = len(d.versions), append(d.versions, version{file: file})
	}
	d.versions[i].nodes = append(d.versions[i].nodes, node)
}

func (d *difference) relevanceTo(in figure.Input, losses []diskcopy.Loss) relevance {
	var key, log string
	if findings := in.Results.Findings; len(findings) > 0 {
		key, log = findings[0].Key, findings[0].Log
	}
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	hasChanged := func(l diskcopy.Loss) bool {
		return slices.ContainsFunc(l.Changes, func(c diskcopy.Change) bool { return c.Path == d.path })
	}
	hasKey := func(v version) bool { return v.file != nil && bytes.Contains(v.file.Content, []byte(key)) }

	switch {
	case key != "" && slices.Contains(strings.FieldsFunc(d.path, isSeparator), key):
		return namedAfterKey
	case strings.Contains(log, "/"+path.Base(d.path)):
		return namedInLog
	case slices.ContainsFunc(losses, hasChanged):
		return hitByPowerLoss
	case key != "" && slices.ContainsFunc(d.versions, hasKey):
		return holdsKey
	}
	return unrelated
}

// lines has the path, and a line for each version.
func (d *difference) lines(o Options) []string {
	note := ""
	common, isKnown := d.commonPrefix()
	if isKnown && common > 0 {
		note = fmt.Sprintf(" (the first %s B are equal)", prose.Number(common))
	}
	lines := []string{clipPath(d.path, o.Width-len(note)) + note}

	quotes := make([]string, len(d.versions))
	if isKnown && (!o.IsForOthers || d.relevance == namedAfterKey) {
		quotes = d.distinctTexts(common)
	}
	width := 0
	var texts []string
	for i, v := range d.versions {
		width = max(width, layout.Width(figure.NodeList(v.nodes)))
		texts = append(texts, strings.TrimSpace(v.size()+"  "+quotes[i]))
	}
	if len(slices.Compact(slices.Clone(texts))) == 1 {
		return append(lines, fmt.Sprintf("  %d versions, each %s", len(texts), texts[0]))
	}
	for i, v := range d.versions {
		lines = append(lines, "  "+layout.Pad(figure.NodeList(v.nodes), width)+"  "+texts[i])
	}
	return lines
}

func (v version) size() string {
	const padding = 64 // fewer zeros are probably data
	switch f := v.file; {
	case f == nil:
		return "missing"
	case f.Size-f.Used >= padding:
		return fmt.Sprintf("%s B, then zeros up to %s", prose.Number(int(f.Used)), prose.Size(f.Size))
	default:
		return prose.Number(int(f.Size)) + " B"
	}
}

// commonPrefix returns how many bytes the versions share. That is known only if several exist and have been kept.
func (d *difference) commonPrefix() (length int, isKnown bool) {
	var contents [][]byte
	for _, v := range d.versions {
		if v.file != nil && v.file.IsOmitted() {
			return 0, false
		} else if v.file != nil {
			contents = append(contents, v.file.Content)
		}
	}
	length = len(contents[0])
	for _, other := range contents[1:] {
		same := 0
		for same < min(length, len(other)) && contents[0][same] == other[same] {
			same++
		}
		length = same
	}
	return length, len(contents) > 1
}

// The texts in a file are found like strings(1) does, near its end.
const (
	shortestText = 6
	searched     = 16 << 10
	maxQuotes    = 2
)

// distinctTexts quotes for each version its longest texts that some other version lacks. Replicas often store the same
// record in different bytes, and these texts still show which of them agree.
func (d *difference) distinctTexts(common int) []string {
	texts := make([][]string, len(d.versions))
	for i, v := range d.versions {
		if v.file != nil {
			content := v.file.Content[max(common-layout.MaxValueLength, len(v.file.Content)-searched, 0):]
			isBinary := func(r rune) bool { return r < ' ' || r > '~' }
			texts[i] = strings.FieldsFunc(secret.New().RedactLog(string(content)), isBinary)
		}
	}

	quotes := make([]string, len(texts))
	for i, own := range texts {
		own = slices.DeleteFunc(own, func(text string) bool {
			isLacking := func(v version) bool { return v.file != nil && !bytes.Contains(v.file.Content, []byte(text)) }
			return len(text) < shortestText || !slices.ContainsFunc(d.versions, isLacking)
		})
		slices.Reverse(own) // the end of a log matters most
		slices.SortStableFunc(own, func(a, b string) int { return cmp.Compare(len(b), len(a)) })
		for _, text := range own[:min(len(own), maxQuotes)] {
			quotes[i] += fmt.Sprintf("%q ", layout.Clip(strings.TrimSpace(text), 50))
		}
		quotes[i] = strings.TrimSpace(quotes[i])
	}
	return quotes
}
