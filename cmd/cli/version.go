package cli

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"
)

func (a *app) versionCommand() *cobra.Command {
	var asJSON bool
	c := &cobra.Command{
		Use:   "version",
		Short: "print the version of capsize and its build information",
		Args:  noArgs,
		RunE: func(*cobra.Command, []string) error {
			v := version()
			if asJSON {
				return json.NewEncoder(a.Stdout).Encode(v)
			}
			fmt.Fprintln(a.Stdout, v)
			return nil
		},
	}
	c.Flags().BoolVar(&asJSON, "json", false, "print the version information as JSON")
	return c
}
