package compose

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	"github.com/compose-spec/compose-go/v2/consts"
	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/envfile"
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

	c := r.read(envFile(path))
	if c.err != nil {
		if info, err := os.Stat(path); c.isAbsent || err != nil || info.IsDir() { // a Python environment may have that name
			return nil
		}
		return c.err
	}
	variables, err := dotenv.ParseWithLookup(bytes.NewReader(c.text), environment.Resolve)
	if err != nil {
		return fmt.Errorf("failed to read %s: %w", path, err)
	}
	environment.Merge(variables)
	return nil
}

// resolveEnvironments gives each service the variables of its env files, and the values of the variables that it only names. compose-go
// can do that too, but only with the files on the disk.
func (r *reader) resolveEnvironments(parsed *types.Project) error {
	for _, name := range parsed.ServiceNames() {
		service := parsed.Services[name]
		declared := service.Environment.Resolve(parsed.Environment.Resolve)
		substitutions := parsed.Environment.Clone().Merge(declared.ToMapping())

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

func (r *reader) addEnvFile(file types.EnvFile, to, substitutions types.Mapping) error {
	c := r.read(envFile(file.Path))
	switch {
	case c.isAbsent && !bool(file.Required):
		return nil
	case c.isAbsent:
		return fmt.Errorf("env file %s not found", file.Path)
	case c.err != nil:
		return fmt.Errorf("cannot read the env file %s: %w", file.Path, errors.Unwrap(c.err))
	}
	return dotenv.ParseWithFormat(bytes.NewReader(c.text), file.Path, to, substitutions.Resolve, file.Format)
}
