package compare

import (
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// noteDifferences stores in the rows of Compose projects how their files differ. Those may have changed when the comparison is reopened.
func noteDifferences(setups []*setup) error {
	ofProjects := slices.DeleteFunc(slices.Clone(setups), func(s *setup) bool { return !s.plan.IsCompose() })
	if len(ofProjects) < 2 {
		return nil
	}

	var projects []*project.Project
	for _, s := range ofProjects {
		loaded, err := s.plan.LoadCompose()
		if err != nil {
			return err
		}
		projects = append(projects, loaded.Project)
	}

	for i, differences := range project.Differences(projects) {
		secrets := secret.New(secret.NamesInEnv(ofProjects[i].plan.Env)...)
		ofProjects[i].row.Differences = slice.Map(differences, secrets.Redact)
	}
	return nil
}
