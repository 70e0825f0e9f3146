package planflags

import (
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Naming names settings by their keys, for someone who uses a plan file.
type Naming struct {
	// Typed has the keys whose flags are on the command line. They keep the names of their flags, which override the file.
	Typed map[string]bool
}

// Name implements [remedy.Naming].
func (n Naming) Name(s remedy.Setting) string {
	at := slices.IndexFunc(keys, func(key plankey.Key) bool { return key.FlagName() == s.Flag })
	if at < 0 || n.Typed[keys[at].Name] {
		return s.String()
	}

	switch key := keys[at]; {
	case key.In(new(plans.Plan)).Kind() == reflect.Bool:
		return key.Name + ": true"
	case len(s.Values) == 0:
		return strconv.Quote(key.Name)
	case key.Separator != "":
		return key.Name + ": " + mapping(s.Values, key.Separator)
	case plainScalar.MatchString(s.Values[0]):
		return key.Name + ": " + s.Values[0]
	default:
		return key.Name + ": " + quoted(s.Values[0])
	}
}

// plainScalar matches a word that needs no quotes in YAML.
var plainScalar = regexp.MustCompile(`^\w([\w+=,./:-]*\w)?$`)

func quoted(value string) string { return "'" + strings.ReplaceAll(value, "'", "''") + "'" }

// mapping returns pairs in YAML's flow style.
func mapping(pairs []string, separator string) string {
	var entries []string
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, separator)
		entries = append(entries, name+": "+quoted(value))
	}
	return "{" + strings.Join(entries, ", ") + "}"
}
