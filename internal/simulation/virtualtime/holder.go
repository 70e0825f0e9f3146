package virtualtime

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// locking matches a call that locks or unlocks a mutex in the source of a program.
var locking = regexp.MustCompile(`^\s*(defer )?([^\s(]+)\.(Lock|RLock|Unlock|RUnlock)\(\)`)

// diagnose returns why virtual time stands still, from what a Go program prints when it is asked for its goroutines.
func diagnose(stuck error, dump string) error {
	if frames := spinningFrames(dump); errors.Is(stuck, errBusy) && len(frames) > 0 {
		return spinError(frames)
	}

	waiting, onMutex := blockers(dump)
	if !onMutex {
		return fmt.Errorf("%w%s", stuck, waiting)
	}
	return advice.Error{Err: fmt.Errorf("%w%s%s", errHeld, holders(dump), waiting),
		Do: "unlock the mutex before blocking on a sleep, a channel or the network,\n" +
			"         or use a channel as the lock: make(chan struct{}, 1)"}
}

// holders returns where a mutex is locked while its goroutine waits, from what a Go program prints when it is asked for its
// goroutines. The goroutines do not say which mutexes they hold, so this is read from their source, if it is here.
func holders(dump string) string {
	var text strings.Builder
	for _, goroutine := range strings.Split(dump, "\n\n") {
		match := inBubble.FindStringSubmatch(goroutine)
		if match == nil || !strings.Contains(match[1], "(durable)") {
			continue
		}
		unlocked := strings.HasPrefix(match[1], "sync.Cond.Wait") // which gives back the last one
		inOnce := false                                           // which holds one too
		for _, f := range frame.FindAllStringSubmatch(goroutine, -1) {
			function, place := f[1], f[2]
			if strings.HasPrefix(function, "sync.") || strings.Contains(function, ".gowrap") { // such as the place of a go statement
				inOnce = inOnce || strings.HasPrefix(function, "sync.(*Once)")
				continue
			}
			held := lockedSince(place)
			switch {
			case inOnce:
				inOnce, held = false, place
			case held != "" && unlocked:
				unlocked, held = false, ""
			}
			line := fmt.Sprintf("\n  %s locked a mutex at %s\n    and is blocked at %s", function, held, place)
			if held != "" && !strings.Contains(text.String(), line) {
				text.WriteString(line)
			}
		}
	}
	return text.String()
}

// lockedSince returns the place of the last call before another one, in the same function, that locked a mutex which is still
// locked there. It relies on the indentation by gofmt: what is indented more than a later line is in a block that has ended.
func lockedSince(place string) string {
	path, number, _ := strings.Cut(place, ".go:")
	var at int
	if _, err := fmt.Sscan(number, &at); err != nil {
		return ""
	}
	lines := source(path + ".go")
	if at > len(lines) {
		return ""
	}
	indent := func(line string) int { return len(line) - len(strings.TrimLeft(line, "\t")) }
	unlocked := map[string]bool{}
	for i, level := at-2, indent(lines[at-1]); i >= 0; i-- {
		line := lines[i]
		if line == "" || indent(line) > level {
			continue
		}
		if strings.HasSuffix(line, "{") && (strings.HasPrefix(line, "func ") || strings.Contains(line, "func(") && indent(line) < level) {
			return "" // the function begins here
		}
		level = indent(line)
		call := locking.FindStringSubmatch(line)
		switch {
		case call == nil || call[1] != "":
		case strings.HasSuffix(call[3], "Unlock"):
			unlocked[call[2]] = true
		case !unlocked[call[2]]:
			return fmt.Sprintf("%s.go:%d", path, i+1)
		}
	}
	return ""
}

// source returns the lines of a source file. A program that was built with -trimpath names those of its module by the module's
// path.
func source(path string) []string {
	text, err := os.ReadFile(path)
	if build, ok := debug.ReadBuildInfo(); err != nil && ok {
		inside, ours := strings.CutPrefix(path, build.Main.Path+"/")
		for folder, _ := os.Getwd(); ours && err != nil && folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
			text, err = os.ReadFile(filepath.Join(folder, inside))
		}
	}
	return strings.Split(string(text), "\n")
}
