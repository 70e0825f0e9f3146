package credential

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/pelletier/go-toml/v2"
	"github.com/zricethezav/gitleaks/v8/config"
)

// This file recognizes the tokens of known services by their form, with the rules of Gitleaks.

// vendorRule has the fields of a rule that apply to a setting.
type vendorRule struct {
	ID       string
	Regex    string
	Keywords []string // one of them is in each match, in lower case
	Path     string   // the rule is only for such files
}

var vendorRules = sync.OnceValue(func() []vendorRule {
	var file struct{ Rules []vendorRule }
	if err := toml.Unmarshal([]byte(config.DefaultConfig), &file); err != nil {
		panic("the rules of Gitleaks: " + err.Error())
	}
	// The generic rule is usable only with its list of exceptions, and those for curl also take the user's name.
	return slices.DeleteFunc(file.Rules, func(r vendorRule) bool {
		return r.ID == "generic-api-key" || strings.HasPrefix(r.ID, "curl-") || r.Path != ""
	})
})

// tokenLike spares most settings the time for loading the rules.
var tokenLike = regexp.MustCompile(`[\w+=-]{18}`)

// ofVendors compiles only the rules whose keywords occur, because all of them together would take longer than the start
// of a simulated run.
func ofVendors(text string) (all []Found) {
	if !tokenLike.MatchString(text) {
		return nil
	}
	text = strings.ReplaceAll(text, wordEnd, " ")
	lower := strings.ToLower(text)
	occurs := func(keyword string) bool { return strings.Contains(lower, keyword) }
	for _, rule := range vendorRules() {
		if !slices.ContainsFunc(rule.Keywords, occurs) {
			continue
		}
		for _, match := range regexp.MustCompile(rule.Regex).FindAllStringSubmatchIndex(text, -1) {
			if len(match) > 2 && match[2] >= 0 { // the first group is the secret
				match = match[2:]
			}
			all = append(all, Found{match[0], match[1], variableName(rule.ID)})
		}
	}
	return all
}
