package compose

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/consts"
	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/envfile"
)

// addDotEnv adds the variables of the project's file .env that an environment does not have.
func (r *reader) addDotEnv(environment types.Mapping) error {
	path := filepath.Join(r.repo.projectDir, envfile.DotEnv)
	if _, err := r.repo.resolve(path); err != nil {
		return advice.Refuse("cannot read .env: %v", err)
	}
	if isDisabled, _ := strconv.ParseBool(os.Getenv(consts.ComposeDisableDefaultEnvFile)); isDisabled {
		return nil
	}

	own := types.Mapping{}
	for _, file := range dotEnvIn(r.repo.projectDir) {
		if err := r.addEnvFile(file, own, environment.Resolve); err != nil {
			return err
		}
	}
	environment.Merge(own)
	return nil
}

// dotEnvIn returns the optional file .env of a directory, or nothing if a subdirectory has that name, as a Python environment may.
func dotEnvIn(dir string) []types.EnvFile {
	path := filepath.Join(dir, envfile.DotEnv)
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return nil
	}
	return []types.EnvFile{{Path: path}}
}

// resolveEnvironments gives each service the variables of its env files, and the values of the variables that it only names. compose-go
// can do that too, but only with the files on the disk.
func (r *reader) resolveEnvironments(parsed *types.Project) error {
	for _, name := range parsed.ServiceNames() {
		service := parsed.Services[name]
		declared := service.Environment.Resolve(parsed.Environment.Resolve)
		substitutions := withFallback(parsed.Environment.Resolve, declared.ToMapping())

		all := declared.ToMapping()
		for _, file := range service.EnvFiles {
			if err := r.addEnvFile(file, all, substitutions); err != nil {
				return err
			}
		}

		service.Environment = all.ToMappingWithEquals().OverrideBy(declared)
		service.EnvFiles = nil
		parsed.Services[name] = service
	}
	return nil
}

func withFallback(lookup template.Mapping, fallback types.Mapping) template.Mapping {
	return func(name string) (string, bool) {
		if value, isSet := lookup(name); isSet {
			return value, true
		}
		return fallback.Resolve(name)
	}
}

// addEnvFile adds the variables of an env file to a mapping. References resolve with outer first, and then with that mapping.
func (r *reader) addEnvFile(file types.EnvFile, to types.Mapping, outer template.Mapping) error {
	name := relativePath(file.Path)
	c := r.read(envFile(file.Path))
	switch {
	case c.isAbsent && !bool(file.Required):
		return nil
	case c.isAbsent:
		return fmt.Errorf("env file %s not found", name)
	case c.err != nil:
		return advice.Refuse("cannot read the env file %s: %v", name, c.err)
	case file.Format != "" && file.Format != dotenv.DotEnv:
		return advice.Refuse("the env file %s has the unsupported format %q", name, file.Format).Try(`remove the key "format"`)
	}

	text := string(c.text)
	if err := r.budget.spend(file.Path, extent{bytes: len(text), values: strings.Count(text, "\n")}); err != nil {
		return err
	}
	if err := r.budget.checkReferences(file.Path, text); err != nil {
		return err
	}

	// The values of the earlier lines must be watched too.
	lookup := r.watched(file.Path, text, withFallback(outer, to))
	if err := envfile.Parse(text, to, lookup); err != nil && r.budget.err == nil {
		return advice.Refuse("cannot read the env file %s: %v", name, err)
	}
	return r.budget.err
}
