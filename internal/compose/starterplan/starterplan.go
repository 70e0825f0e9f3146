// Package starterplan writes the plan from which the user of an application starts: the calls that capsize has found, and examples of the
// user's own requests and checks. The examples are comments, so the plan runs as it is.
package starterplan

import (
	"fmt"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Source is the target of a Compose project.
type Source interface {
	// StarterPlan returns nil if the project has no application, or if its plan has the calls of a datatype.
	StarterPlan() *Plan
}

// Plan is what is known about an application.
type Plan struct {
	Calls    []string // as NAME=TEMPLATE; there are none before the project has been inspected
	Database string   // a service that speaks SQL, or ""
}

const callsHint = "# Add the requests that matter to your users, as in:"

const callExamples = `  # browse: GET /products
  # order: |
  #   POST /orders {"item": {value}}
  #   until GET /orders/{previous:.id} -> /shipped/
`

const sqlExample = `# Add rules for your data, as queries that must return no rows:
# checks:
#   no order ships twice:
#     %s: SELECT order_id FROM shipments GROUP BY 1 HAVING count(*) > 1
`

const commandExample = `# Add rules for your data, as SQL queries that must return no rows,
# or as commands that must exit with 0:
# checks:
#   no order ships twice:
#     SERVICE: ./check-shipments
`

// Text returns the keys "calls" and "checks".
func (p Plan) Text() string {
	var text strings.Builder
	if len(p.Calls) == 0 {
		text.WriteString(callsHint + "\n# calls:\n" + strings.ReplaceAll(callExamples, "  # ", "#   "))
	} else {
		text.WriteString("calls:\n")
		for _, call := range p.Calls {
			name, template, _ := strings.Cut(call, "=")
			fmt.Fprintf(&text, "  %s: %s\n", name, scalar(template))
		}
		text.WriteString("  " + callsHint + "\n" + callExamples)
	}

	if p.Database == "" {
		text.WriteString(commandExample)
	} else {
		fmt.Fprintf(&text, sqlExample, p.Database)
	}
	return text.String()
}

func scalar(value string) string {
	text, _ := yaml.Dump(value, yaml.WithLineWidth(-1)) // any string can be encoded
	return strings.TrimSuffix(string(text), "\n")
}

// Indented sets the text of a plan off from the output around it.
func Indented(text string) string {
	return "\n    " + strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n    ") + "\n"
}
