package harness

import "github.com/capsize-dev/capsize/internal/plankey"

// NeedsTrust reports whether the run can be repeated from its files only if the user trusts them or allows their commands.
func (info RunInfo) NeedsTrust() bool {
	return info.Command != "" || len(plankey.VariablesToTrust(info.Env)) > 0
}
