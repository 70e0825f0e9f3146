package nodelog

import (
	"regexp"
	"strings"
	"sync"
	"unicode"
)

// Level is the severity of a line.
type Level int

// The levels, the least severe first.
const (
	NoLevel Level = iota
	Info
	Warning
	Error
	Fatal
)

// LevelNamed returns the level that a word in capitals names.
func LevelNamed(word string) Level {
	switch word {
	case "INFO", "INF", "DEBUG", "DBG", "TRACE", "TRC", "NOTE", "NOTICE", "LOG", "DETAIL", "STATEMENT":
		return Info
	case "WARN", "WARNING", "WRN":
		return Warning
	case "ERR", "ERROR", "SEVERE":
		return Error
	case "FATAL", "FTL", "PANIC", "DPANIC", "CRIT", "CRITICAL":
		return Fatal
	}
	return NoLevel
}

// levelWithin is the number of bytes at the start of a line in which its level is sought.
const levelWithin = 120

// CutLevel returns the level of a line of text, and what follows it. The level is the first word that names one, and is in capitals, in
// brackets, or after "level=".
func CutLevel(line string) (level Level, rest string) {
	start := 0
	for i := range min(len(line), levelWithin) {
		if unicode.IsLetter(rune(line[i])) || line[i] == '_' {
			continue
		}
		before, word := line[:start], line[start:i]
		start = i + 1
		if strings.HasSuffix(before, "[") || strings.HasSuffix(before, "level=") {
			word = strings.ToUpper(word)
		}
		if level := LevelNamed(word); level != NoLevel {
			return level, strings.TrimLeft(line[i:], "]:- \t")
		}
	}
	return NoLevel, line
}

// levelField captures the level of a line of JSON, even a shortened one, of glog, of Redis, of MongoDB, and of a line such as
// "fatal: no peers".
var levelField = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^\{.*?"(?:level|severity)": ?"(\w+)"|^([IWEF])\d{4} |^\d+:[A-Z] \d+ \w+ \d+ [\d:.]+ ([*#]) |^((?i:fatal))\b` +
		`|^\{"t":\{[^}]*\},"s":"([IWEF])"`)
})

// LevelOf returns the level of a line in any of the known formats.
func LevelOf(line string) Level {
	line = WithoutColors(line)
	found := levelField().FindStringSubmatch(line)
	if found == nil {
		level, _ := CutLevel(line)
		return level
	}

	switch name := strings.Join(found[1:], ""); name {
	case "I", "*":
		return Info
	case "W", "#":
		return Warning
	case "E":
		return Error
	case "F":
		return Fatal
	default:
		return LevelNamed(strings.ToUpper(name))
	}
}
