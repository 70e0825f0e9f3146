package delve

import (
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// commands defines capsize's own commands for Delve's terminal.
//
//go:embed commands.star
var commands string

// writeScript writes the commands that Delve runs first, and returns the path of that file.
func (c Config) writeScript(rules []rule) (string, error) {
	shared := "False"
	if c.SharedProcess {
		shared = "True"
	}
	settings := fmt.Sprintf("NODE = %q\nSHARED = %s\nORIGIN = %d\nRULES = [\n", c.Node, shared, c.Origin.UnixNano())
	for _, r := range rules {
		settings += fmt.Sprintf("    (%q, %q),\n", r.From, r.To)
	}

	starlark := filepath.Join(c.Dir, "capsize.star")
	script := filepath.Join(c.Dir, "delve.init")
	return script, errors.Join(
		os.WriteFile(starlark, []byte(settings+"]\n\n"+commands), 0o600),
		os.WriteFile(script, []byte("source "+starlark+"\n"), 0o600),
	)
}

// prepareEditor tells the user what an editor needs, since only Delve's terminal runs the script.
func (c Config) prepareEditor(rules []rule) error {
	var text strings.Builder
	fmt.Fprintf(&text, "Attach your editor to Delve at %s. When you disconnect, the run finishes.\n", c.Listen)
	if c.SharedProcess {
		fmt.Fprintf(&text, "All nodes share the process. The goroutines of %s have the label capsize-node=%[1]s.\n", c.Node)
	}

	if len(rules) > 0 {
		path := filepath.Join(c.Dir, "substitute-path.json")
		content, _ := json.MarshalIndent(rules, "", "  ") // strings can always be encoded
		if err := os.WriteFile(path, content, 0o600); err != nil {
			return err
		}
		fmt.Fprintf(&text, "To find the source files, the editor needs the substitutePath rules in\n  %s\n", path)
	}
	_, err := os.Stderr.WriteString(text.String())
	return err
}
