package compose

import (
	"fmt"

	"github.com/compose-spec/compose-go/v2/template"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/envfile"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// The limits of a whole project. A file, a service or a variable counts each time that it is used.
const (
	maxBytes     = 16 << 20
	maxValues    = 200_000
	maxDocuments = 1000
)

// extent is what a part of a project counts towards the limits.
type extent struct{ bytes, values, documents int }

func (e *extent) add(other extent) {
	e.bytes += other.bytes
	e.values += other.values
	e.documents += other.documents
}

// extentOf measures decoded YAML.
func extentOf(value any) extent {
	e := extent{values: 1}
	switch value := value.(type) {
	case string:
		e.bytes = len(value)
	case []any:
		for _, item := range value {
			e.add(extentOf(item))
		}
	case map[string]any:
		for key, item := range value {
			inner := extentOf(item)
			inner.bytes += len(key) * inner.values // compose-go builds the path of every value
			e.add(inner)
		}
	}
	return e
}

// budget adds up what a project expands to.
type budget struct {
	spent extent
	err   error // the first refusal
}

// spend returns an error once the project has exceeded a limit. The error names the file with which that happened.
func (b *budget) spend(file string, e extent) error {
	if b.err != nil {
		return b.err
	}
	b.spent.add(e)

	var limit string
	switch {
	case b.spent.bytes > maxBytes:
		limit = fmt.Sprintf("%d MB", maxBytes>>20)
	case b.spent.values > maxValues:
		limit = prose.Number(maxValues) + " values"
	case b.spent.documents > maxDocuments:
		limit = prose.Number(maxDocuments) + " Compose files"
	default:
		return nil
	}
	b.err = advice.Refuse("%s expands the Compose project beyond the limit of %s", relativePath(file), limit).
		Try("make the project smaller; a variable, an alias, an included file and an extended service count each time that they are used")
	return b.err
}

// metered returns a lookup that spends each value. A lookup cannot fail, so beyond a limit it returns empty values, and the caller must
// check b.err.
func (b *budget) metered(file string, lookup template.Mapping) template.Mapping {
	return func(name string) (string, bool) {
		value, isSet := lookup(name)
		if b.spend(file, extentOf(value)) != nil {
			return "", true
		}
		return value, isSet
	}
}

// checkReferences returns an error if a text must not be expanded.
func (b *budget) checkReferences(file, text string) error {
	if count := envfile.MostReferences(text); count > envfile.MaxReferences && b.err == nil {
		b.err = advice.Refuse("%s has a line with %s variables, but the limit is %d",
			relativePath(file), prose.Number(count), envfile.MaxReferences).Try("split the value into several lines")
	}
	return b.err
}
