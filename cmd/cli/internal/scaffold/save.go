package scaffold

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/series/trust"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// planHead begins a new plan.
const planHead = `# How capsize tests this server: "capsize run" once, "capsize nightly" for hours.
# Each flag of "capsize run --help" is also a key, such as nemesis or time_limit.
`

// savePlan writes the keys in which a plan differs from the existing one, which is the zero value if there is no file.
func (pr Project) savePlan(existing, p plans.Plan, isTrusted bool) error {
	if p.Speaks == "" && len(p.Calls)+len(p.Client) == 0 && slices.Equal(p.Run, exampleCommand) {
		p.Speaks = "http"
	}
	text, err := os.ReadFile(plans.DefaultFile)
	isNew := errors.Is(err, fs.ErrNotExist)
	if isNew {
		text = []byte(planHead)
	} else if err != nil {
		return err
	}

	text, changed, err := withKeys(text, existing, p)
	if err != nil {
		return pr.keepPlan(err)
	}
	if len(changed) == 0 {
		fmt.Fprintln(pr.Stdout, plans.DefaultFile, "already exists and was not changed, because init found nothing to add")
		return nil
	}
	if err := replaceThroughLinks(plans.DefaultFile, text); err != nil {
		return err
	}

	done := "updated " + prose.And(changed) + " in " + plans.DefaultFile
	if isNew {
		done = "wrote " + plans.DefaultFile
	}
	if isTrusted {
		written, _ := plans.Parse(text, plans.DefaultFile) // withKeys has parsed it
		if err := trust.Set(plans.DefaultFile, written.Commands()); err != nil {
			done += "; " + err.Error()
		} else {
			done += ", and trusted it"
		}
	}
	pr.printFact("", done)
	return nil
}

// replaceThroughLinks replaces a file in one step. A link to it stays a link.
func replaceThroughLinks(path string, content []byte) error {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	return store.Replace(path, func(w io.Writer) error { _, err := w.Write(content); return err })
}

// withKeys changes the text of one plan into that of another, and leaves all else in it as it is. It returns the names of the changed keys.
func withKeys(text []byte, from, to plans.Plan) (_ []byte, changed []string, err error) {
	keys := plans.Declarations()
	slices.SortFunc(keys, func(a, b plankey.Key) int { return a.Index() - b.Index() })
	for _, key := range keys {
		value := key.In(&to).Interface()
		if !key.IsSetIn(&to) || reflect.DeepEqual(value, key.In(&from).Interface()) {
			continue
		}
		entry, err := yamlEntry(key.Name, value)
		if err != nil {
			return nil, nil, err
		}
		text = withEntry(text, key.Name, entry+"\n")
		changed = append(changed, key.Name)
	}

	// The entries were found by their lines, which does not work for every style of YAML.
	written, err := plans.Parse(text, plans.DefaultFile)
	if err != nil || !keepsOtherKeys(from, written, changed) {
		return nil, nil, fmt.Errorf("its layout could not be edited, so set %s yourself:\n%s", prose.And(changed),
			strings.TrimSpace(string(to.Server().Text())))
	}
	return text, changed, nil
}

func keepsOtherKeys(before, after plans.Plan, changed []string) bool {
	return !slices.ContainsFunc(plans.Declarations(), func(key plankey.Key) bool {
		return !slices.Contains(changed, key.Name) && !reflect.DeepEqual(key.In(&before).Interface(), key.In(&after).Interface())
	})
}

// withEntry replaces the lines of a top-level key, or appends them.
func withEntry(text []byte, key, entry string) []byte {
	if len(text) > 0 && !bytes.HasSuffix(text, []byte("\n")) {
		text = append(text, '\n')
	}
	lines := regexp.MustCompile(`(?m)^` + key + `:.*\n(?:(?:[ \t\r]*\n|#.*\n)*[ \t-].*\n)*`).FindIndex(text)
	if lines == nil {
		return append(text, entry...)
	}
	return slices.Concat(text[:lines[0]], []byte(entry), text[lines[1]:])
}
