package harness

import "testing"

func TestAnExcerptHasNoRemainsOfColors(t *testing.T) {
	const line = "\x1b[38;5;6mstore \x1b[38:5:1mERROR\x1b[0m\x1b[K no primary [5m ago]"
	const want = "store ERROR no primary [5m ago]"
	for _, got := range []string{Excerpt(line), quoted([]string{line})} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
