//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"unsafe"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// stopIf ends the step if any active breakpoint matches. where tells the coordinator what the node has reached.
func stopIf(where string, matches func(*wire.Selection) bool) {
	stopped := false
	for i := range shared.Breakpoints {
		if b := &shared.Breakpoints[i]; b.Active && matches(b) {
			report(wire.Frame{Kind: wire.Stopped, A: int64(i), Data: bytesOf(where)})
			stopped = true
		}
	}
	if stopped {
		flush()
	}
}

// markSeen reports whether a site or a phrase is new to the node, and remembers it.
func markSeen(hash uint64) (isNew bool) {
	seen := &shared.Seen[mix(hash, 0)%uint64(len(shared.Seen))]
	isNew = !*seen
	*seen = true
	return isNew
}

// isDrawn reports whether the seed of a breakpoint selects a new site or phrase.
func isDrawn(hash uint64, b *wire.Selection) bool {
	return now >= b.ObserveUntil && mix(hash, b.Salt) < b.MaxRank
}

// reachFile is the breakpoint of an operation on a file of the disk.
func reachFile(event wire.Event, description string) {
	if !isServer() {
		return
	}
	hash := mix(patternHash(description), uint64(event))
	isNew := markSeen(hash)
	stopIf(description, func(b *wire.Selection) bool {
		if b.IsNew {
			return b.Event == event && isNew && isDrawn(hash, b)
		}
		return b.Event == event && hasText(description, b)
	})
}

// patternHash is the same for names that differ only in their numbers, decimal or hexadecimal.
func patternHash(name string) (hash uint64) {
	for i := range len(name) {
		if c := name[i]; (c < '0' || c > '9') && (c|0x20 < 'a' || c|0x20 > 'f') {
			hash = mix(hash, uint64(c))
		}
	}
	return hash
}

// reachLog is the breakpoint of a write to the log.
func reachLog(data []byte) {
	if !isServer() {
		return
	}

	for text := unsafe.String(unsafe.SliceData(data), len(data)); text != ""; {
		end := 0
		for end < len(text) && text[end] != '\n' {
			end++
		}
		line := text[:end]
		text = text[min(end+1, len(text)):]

		phrase := phraseOf(line)
		hash := wire.SiteHash(phrase)
		isNew := phrase != "" && markSeen(hash)
		stopIf(phrase, func(b *wire.Selection) bool {
			return b.Event == wire.AtLine && hasText(line, b) || b.Event == wire.AtNewPhrase && isNew && isDrawn(hash, b)
		})
	}
}

// phraseOf returns the longest run of two or more words of letters in a line, or "". It identifies the statement that has logged the line,
// whatever the format of the log, because names, numbers and times end it.
func phraseOf(line string) (longest string) {
	start, words := 0, 0
	for i := 0; i < len(line); i++ {
		word := i
		isPlain := true
		for ; i < len(line) && isInWord(line[i]); i++ {
			isPlain = isPlain && line[i] > '9' && line[i] != '_'
		}

		if i == word || !isPlain {
			words = 0
			continue
		}
		if words == 0 {
			start = word
		}
		words++
		if words > 1 && i-start > len(longest) && i-start <= len(wire.Selection{}.Text) {
			longest = line[start:i]
		}
		if i < len(line) && line[i] != ' ' {
			words = 0
		}
	}
	return longest
}

func isInWord(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_'
}

// hasText reports whether a text contains that of a breakpoint.
func hasText(text string, b *wire.Selection) bool {
	wanted := unsafe.String(&b.Text[0], b.TextSize)
	for i := 0; i+len(wanted) <= len(text); i++ {
		if text[i:i+len(wanted)] == wanted {
			return true
		}
	}
	return false
}
