package template

import (
	"errors"
	"regexp"
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// IDPlaceholder stands for the ID that the write of a register has returned.
const IDPlaceholder = "id"

// findIDSource sets the IDSource of a register's write, if the plan shows that the server assigns IDs.
func (c *Calls) findIDSource(setsUpKeys bool) error {
	i := slices.IndexFunc(c.all, func(call Call) bool { return call.Name() == "register.write" })
	if i < 0 {
		return nil
	}
	write := &c.all[i]
	usesID := slices.ContainsFunc(c.all, func(call Call) bool { return call.Uses(IDPlaceholder) })
	if !usesID && write.namesKey(setsUpKeys) {
		return nil
	}

	for _, t := range write.Requests() {
		// After the ID is known, the result of a poll is only the condition that it waits for.
		if t.pick.hasValue() && (write.IDSource == nil || !t.Polls) {
			write.IDSource = t
		}
	}
	if usesID && write.IDSource == nil {
		return advice.Refuse("the calls use {id}, but the template for write returns no ID").
			Try("end it with the place of the ID, such as -> .id or -> header.Location")
	}
	return nil
}

// AssignsIDs reports whether the write of a register returns the ID that its other calls use.
func (c *Calls) AssignsIDs() bool {
	return slices.ContainsFunc(c.all, func(call Call) bool { return call.IDSource != nil })
}

var notFound = regexp.MustCompile(`^(404|NotFound)`)

// ForIDs returns the rules with a default for empty_if. The contract check cannot show that the rule is missing, because it knows no ID
// without an object.
func (rules Rules) ForIDs() Rules {
	if rules.empty == nil {
		rules.empty = notFound
	}
	return rules
}

func identifier(value any) (any, error) {
	_, isBoolean := value.(bool)
	if text, _ := scalar(value); text != "" && !isBoolean {
		return text, nil
	}
	return nil, unclear{errors.New("expected an ID"), "put the place of the new object's ID after ->, or use {key} in the write"}
}
