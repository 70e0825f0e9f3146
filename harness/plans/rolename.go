package plans

import (
	"regexp"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/nemesis"
)

// roleName leaves room for a node's number and for the prefix of a container's name within the 63 bytes of a host name.
var roleName = regexp.MustCompile(`^[a-z]([a-z0-9_-]{0,28}[a-z0-9])?$`)

// CheckRoleName returns an error if a role cannot have this name. The name is used as a host name, as a placeholder and in faults.
func CheckRoleName(name string) error {
	const rename = "rename the role, for example to app or db"
	switch {
	case !roleName.MatchString(name):
		return advice.Refuse("invalid role name %q", name).
			Try("use at most 30 lower-case letters, digits, - and _; start with a letter, and end with a letter or a digit")
	case nemesis.IsKeyword(name):
		return advice.Refuse("a role cannot be named %s, because that word has its own meaning in a list of faults", name).Try(rename)
	case plankey.IsPlaceholder(name):
		return advice.Refuse("a role cannot be named %s, because {%s} is a placeholder", name, name).Try(rename)
	case name == "localhost":
		return advice.Refuse("a role cannot be named %s, because that host name is reserved", name).Try(rename)
	}
	return nil
}
