package figure

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/report/layout"
)

// How many log lines a diagram shows.
const (
	maxSequenceLogs    = 6
	maxSequenceLogsPer = 4 // node
)

// notableLine is a candidate for the diagram.
type notableLine struct {
	node, text string
	at         time.Duration
	score      float64
}

var (
	// alarming matches the words with which servers report that their state was replaced or found to be wrong.
	alarming = regexp.MustCompile(`(?i)panic|fatal|corrupt|mismatch|conflict|diverg|truncat|reset|restor|snapshot|rebuild|discard|catch.?up`)
	// aboutLeadership matches the words of elections.
	aboutLeadership = regexp.MustCompile(`(?i)elect|leader|follower|candidate|\bterm\b|\bvotes?\b`)
)

// addLogs adds the log lines that are most likely to matter. A line scores if it is rare in its log, has a notable word, is on the node of
// the violation, or was written just when something in the diagram happened to its node.
func (b *sequenceBuilder) addLogs(nodes []string) {
	var candidates []notableLine
	for _, node := range nodes {
		lines := b.notableLines(node)
		slices.SortStableFunc(lines, byScore)
		lines = onePerInstant(lines)
		candidates = append(candidates, lines[:min(len(lines), maxSequenceLogsPer)]...)
	}

	slices.SortStableFunc(candidates, byScore)
	for _, line := range candidates[:min(len(candidates), maxSequenceLogs)] {
		b.add(sequenceRow{
			at: line.at, stage: stageLog, Class: "logged", nodes: []string{line.node},
			Text: layout.Clean(line.node, 20), Log: layout.Clip(layout.Clean(line.text, layout.MaxLineLength), 160),
		})
	}
}

// onePerInstant keeps the first of the lines that a node wrote in one millisecond. The others mostly say the same in other words.
func onePerInstant(lines []notableLine) []notableLine {
	seen := map[time.Duration]bool{}
	return slices.DeleteFunc(lines, func(line notableLine) bool {
		instant := line.at.Truncate(time.Millisecond)
		repeated := seen[instant]
		seen[instant] = true
		return repeated
	})
}

// byScore orders lines by their score, and the later of two equal ones first.
func byScore(p, q notableLine) int {
	return cmp.Or(cmp.Compare(q.score, p.score), cmp.Compare(q.at, p.at))
}

// notableLines returns, for each log statement of a node that is worth showing, its best line during the diagram.
func (b *sequenceBuilder) notableLines(node string) []notableLine {
	const minScore = 3
	counts := map[string]int{}
	best := map[string]notableLine{}
	var statements []string // in the order of their first lines, which keeps the result deterministic

	for _, logged := range LogLines(b.in, node) {
		if !logged.HasTime || logged.IsContinuation() {
			continue
		}
		line := notableLine{node: node, text: logged.Message(), at: logged.At}
		statement := LogLine{Text: line.text[:min(len(line.text), 50)]}.Statement()
		counts[statement]++
		if line.at < b.e.Diagram.From || line.at > b.e.Violation.At {
			continue
		}

		b.score(&line)
		earlier, known := best[statement]
		if !known {
			statements = append(statements, statement)
		}
		if !known || line.score >= earlier.score {
			best[statement] = line
		}
	}

	var lines []notableLine
	for _, statement := range statements {
		line := best[statement]
		if line.score -= math.Log2(float64(counts[statement])) / 2; line.score >= minScore {
			lines = append(lines, line)
		}
	}
	return lines
}

// score rates a line by its words and its time. Many logs cut their times off at the millisecond, which would put a line before its
// cause, so it also moves the line to the row that it belongs to.
func (b *sequenceBuilder) score(line *notableLine) {
	const reaction = 5 * time.Millisecond
	switch {
	case alarming.MatchString(line.text):
		line.score = 3
	case aboutLeadership.MatchString(line.text):
		line.score = 2
	}
	if line.node == b.e.Violation.Node {
		line.score++
	}

	var anchor *sequenceRow
	for _, row := range b.rows {
		concernsNode := row.stage == stageMessage && row.to == line.node && !row.stops || row.stage == stageEffect && slices.Contains(row.nodes, line.node)
		if concernsNode && row.at < line.at+time.Millisecond && row.at > line.at-reaction && (anchor == nil || row.at > anchor.at) {
			anchor = row
		}
	}
	if anchor != nil {
		line.score += 2
		line.at = max(line.at, anchor.at)
	}
}
