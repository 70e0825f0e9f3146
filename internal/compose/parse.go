package compose

import (
	"cmp"
	"context"
	"maps"
	"path/filepath"
	"strings"

	"github.com/compose-spec/compose-go/v2/consts"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/compose-spec/compose-go/v2/utils"

	"github.com/capsize-dev/capsize/internal/host/envfile"
)

// parseKey has everything besides the text of the files that decides the result of parsing them.
type parseKey struct {
	files       string // absolute paths, separated by NUL
	environment string // NAME=VALUE, separated by NUL
}

// parseResult is shared by all loads of a project, so it must not be changed.
type parseResult struct {
	project   *types.Project
	err       error
	variables *variables
	source    *reader
}

// parse returns a project that the caller must not change. It does not read the env files of the services, whose paths have not been
// checked yet.
//
// The snapshot keeps the result, because compose-go would read included and extended files from the disk again.
func (r *reader) parse(files []string, vars *variables) (*types.Project, error) {
	key := parseKey{environment: strings.Join(vars.environ(), "\x00")}
	for _, file := range files {
		key.files += absolute(file) + "\x00"
	}

	result := r.snapshot.parses[key]
	if result == nil {
		own := newReader(r.snapshot, r.repo)
		result = &parseResult{variables: vars.withoutNotes(), source: own}
		result.project, result.err = own.parseFiles(files, result.variables)
		result.err = result.variables.explain(result.err, func(others *variables) error {
			_, err := newReader(r.snapshot, r.repo).parseFiles(files, others)
			return err
		})
		if r.snapshot.parses == nil {
			r.snapshot.parses = map[parseKey]*parseResult{}
		}
		r.snapshot.parses[key] = result
	}

	r.budget = result.source.budget
	maps.Copy(r.used, result.source.used)
	maps.Copy(r.secrets, result.source.secrets)
	maps.Copy(vars.used, result.variables.used)
	maps.Copy(vars.unset, result.variables.unset)
	return result.project, result.err
}

func (r *reader) parseFiles(files []string, variables *variables) (*types.Project, error) {
	defer envfile.Silence()() // compose-go warns, for example, about the key "version"

	details := types.ConfigDetails{WorkingDir: r.repo.projectDir, Environment: types.NewMapping(variables.environ())}
	for _, file := range files {
		c := r.read(composeFile(file))
		if c.err != nil {
			return nil, c.err
		}
		text := append([]byte{}, c.text...) // compose-go would read the file if its content were nil
		details.ConfigFiles = append(details.ConfigFiles, types.ConfigFile{Filename: absolute(file), Content: text})
	}
	if err := r.addDotEnv(details.Environment); err != nil {
		return nil, invalid(files[0], err)
	}

	s := newSurvey(r, variables)
	if err := s.visitProject(details); err != nil {
		return nil, invalid(files[0], err)
	}
	return s.load(details, files[0])
}

// load lets compose-go load a project that has passed the survey.
func (s *survey) load(details types.ConfigDetails, name string) (*types.Project, error) {
	if err := s.checkUnchanged(name); err != nil { // the snapshot may be old, and the limits hold only for its text
		return nil, err
	}
	parsed, err := loader.LoadWithContext(context.Background(), details, followEnvironment(details), func(o *loader.Options) {
		o.ResourceLoaders = []loader.ResourceLoader{includeGuard{repo: s.repo, dirs: s.dirs}}
		o.SkipResolveEnvironment = true
		o.SkipResolveLabels = true
	})
	if err := s.checkUnchanged(name); err != nil {
		return nil, err
	}
	if err != nil {
		return nil, cmp.Or(s.straySpace, invalid(name, err))
	}
	return parsed, nil
}

// followEnvironment returns the options that Compose takes from its variables and from the project's directory.
func followEnvironment(details types.ConfigDetails) func(*loader.Options) {
	return func(o *loader.Options) {
		for profile := range strings.SplitSeq(details.Environment[consts.ComposeProfiles], ",") {
			o.Profiles = append(o.Profiles, strings.TrimSpace(profile))
		}
		o.ConvertWindowsPaths = utils.StringToBool(details.Environment["COMPOSE_CONVERT_WINDOWS_PATHS"])

		if name := details.Environment[consts.ComposeProjectName]; name != "" {
			o.SetProjectName(name, true)
		} else { // a name in the files overrides this one
			o.SetProjectName(loader.NormalizeProjectName(filepath.Base(details.WorkingDir)), false)
		}
	}
}
