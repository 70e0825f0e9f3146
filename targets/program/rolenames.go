package program

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/clients/placeholder"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// checkNodeNames returns an error if a name could mean two things, as app1 does with the roles app and app1.
func checkNodeNames(roles harness.Roles) error {
	owners := map[string]string{}
	for _, role := range roles {
		owners[role.Name] = role.Name
	}
	for _, role := range roles {
		for _, node := range role.Nodes {
			if other, taken := owners[node]; taken && other != role.Name {
				return advice.Refuse("the roles %s and %s both use the name %s", role.Name, other, node).Try("rename one of the roles")
			}
			owners[node] = role.Name
		}
	}
	return nil
}

// rolePlaceholders replaces {ROLE} and {ROLE:TEXT}. They are the same on every node, so they are replaced in the plan of each role
// before the other placeholders, which stay as they are.
type rolePlaceholders struct {
	roles   harness.Roles
	names   []string
	pattern *regexp.Regexp

	used          []string // the roles that were named so far
	usedAddresses bool     // a TEXT had {ip}
}

func newRolePlaceholders(roles harness.Roles) *rolePlaceholders {
	names := make([]string, len(roles))
	for i, role := range roles {
		names[i] = role.Name
	}
	pattern := regexp.MustCompile(`\$?\{(` + strings.Join(names, "|") + `)(?::(` + placeholder.TextPattern + `))?\}`)
	return &rolePlaceholders{roles: roles, names: names, pattern: pattern}
}

// fillPlan fills every key that can have the placeholders of commands.
func (r *rolePlaceholders) fillPlan(p plans.Plan) plans.Plan {
	for _, list := range []*[]string{(*[]string)(&p.Run), (*[]string)(&p.Entrypoint), (*[]string)(&p.Client), &p.Env, &p.Files, &p.Show, &p.Admin} {
		*list = slices.Clone(*list)
		for i, text := range *list {
			(*list)[i] = r.fill(text)
		}
	}
	for _, text := range []*string{&p.Empty, &p.Formed, &p.Ready, &p.Leader, &p.UpgradeTo} {
		*text = r.fill(*text)
	}
	return p
}

func (r *rolePlaceholders) fill(text string) string {
	return r.pattern.ReplaceAllStringFunc(text, func(found string) string {
		if found[0] == '$' { // the shell's
			return found
		}

		parts := r.pattern.FindStringSubmatch(found)
		role, _ := r.roles.Named(parts[1])
		r.used = append(r.used, role.Name)
		if parts[2] == "" {
			return strings.Join(role.Nodes, ",")
		}
		return strings.Join(r.repeat(role, r.fill(parts[2])), ",")
	})
}

// repeat returns the text once for each node of a role, with that node's {name}, {number} and {ip}.
func (r *rolePlaceholders) repeat(role harness.Role, text string) []string {
	r.usedAddresses = r.usedAddresses || strings.Contains(text, "{ip}")

	copies := make([]string, len(role.Nodes))
	for i, node := range role.Nodes {
		address := hub.Address(slices.Index(r.roles.Nodes(), node))
		copies[i] = strings.NewReplacer("${", "${", "{name}", node, "{number}", strconv.Itoa(i+1), "{ip}", address.String()).Replace(text)
	}
	return copies
}

// checkSpelling returns an error for a placeholder that was probably meant to be that of a role. Those must have been filled.
func (r *rolePlaceholders) checkSpelling(text string) error {
	for _, found := range anyName.FindAllStringSubmatch(text, -1) {
		word := found[1]
		near := prose.Nearest(word, r.names)
		if found[0][0] != '$' && near != "" && !plankey.IsPlaceholder(word) {
			return advice.Refuse("unknown placeholder %s", found[0]).Try("if you mean the role, write {" + near + "} or {" + near + ":TEXT}")
		}
	}
	return nil
}

// anyName matches {word} and {word:TEXT} where TEXT names a node.
var anyName = regexp.MustCompile(`\$?\{([\w-]+)(?::[^{}]*\{name\}[^{}]*)?\}`)
