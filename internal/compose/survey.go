package compose

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/compose-spec/compose-go/v2/consts"
	"github.com/compose-spec/compose-go/v2/interpolation"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/internal/text/yamlfile"
)

// survey reads, checks and measures every file that compose-go is about to read. compose-go takes included and extended files from the
// disk, has no limits on what they expand to, and cannot be interrupted.
type survey struct {
	*reader
	variables *variables

	including  []string            // the chain of files that leads to the current one
	dirs       map[string]bool     // to which the path of a Compose file may be relative
	fromDisk   map[sourceFile]bool // compose-go reads these files itself
	straySpace error               // the likely cause if compose-go rejects the project
}

// document is a YAML document as compose-go represents it.
type document map[string]any

func newSurvey(r *reader, v *variables) *survey {
	return &survey{reader: r, variables: v, dirs: map[string]bool{}, fromDisk: map[sourceFile]bool{}}
}

// visitProject surveys the files of a project, and all that they refer to.
func (s *survey) visitProject(details types.ConfigDetails) error {
	name, err := s.projectName(details)
	if err != nil {
		return err
	}
	top := s.newScope(details.WorkingDir, details.WorkingDir, details.Environment.Clone())
	top.environment[consts.ComposeProjectName] = name

	for _, file := range details.ConfigFiles {
		if _, err := s.visitFile(file.Filename, top); err != nil {
			return err
		}
	}
	return nil
}

// projectName returns the value that compose-go gives to COMPOSE_PROJECT_NAME, which a path may contain.
func (s *survey) projectName(details types.ConfigDetails) (string, error) {
	if name := details.Environment[consts.ComposeProjectName]; name != "" {
		return name, nil
	}
	fallback := loader.NormalizeProjectName(filepath.Base(details.WorkingDir))
	for _, file := range slices.Backward(details.ConfigFiles) {
		documents, err := s.decode(file.Filename)
		if err != nil {
			return "", err
		}
		for _, d := range slices.Backward(documents) {
			if name, _ := d["name"].(string); name != "" {
				name, err := s.substitute(file.Filename, name, details.LookupEnv)
				return cmp.Or(loader.NormalizeProjectName(name), fallback), err
			}
		}
	}
	return fallback, nil
}

// visitFile returns the services of a Compose file and of the files that it includes.
func (s *survey) visitFile(file string, in *scope) (catalog, error) {
	if err := s.checkChain(file); err != nil {
		return nil, err
	}
	s.including = append(s.including, file)
	defer func() { s.including = s.including[:len(s.including)-1] }()

	documents, err := s.expand(file, in)
	if err != nil {
		return nil, err
	}
	services := catalog{}
	for _, d := range documents {
		if err := s.visitIncludes(file, d, in, services); err != nil {
			return nil, err
		}
		for _, service := range services.define(d, origin{file: file, dir: in.projectDir, scope: in}) {
			if err := s.visitService(service); err != nil {
				return nil, err
			}
		}
	}
	return services, nil
}

// expand returns the documents of a file with their variables substituted, and spends them.
func (s *survey) expand(file string, in *scope) ([]document, error) {
	documents, err := s.decode(file)
	if err != nil {
		return nil, err
	}
	if err := s.budget.spend(file, extent{bytes: len(s.read(composeFile(file)).text), documents: max(len(documents), 1)}); err != nil {
		return nil, err
	}
	options := interpolation.Options{
		LookupValue: (&types.ConfigDetails{Environment: in.environment}).LookupEnv,
		Substitute:  func(text string, lookup template.Mapping) (string, error) { return s.substitute(file, text, lookup) },
	}

	var merged extent // compose-go validates all earlier documents again with each one
	for i, d := range documents {
		merged.add(extentOf(map[string]any(d)))
		if err := s.budget.spend(file, merged); err != nil {
			return nil, err
		}
		documents[i], err = interpolation.Interpolate(d, options)
		if err := cmp.Or(s.budget.err, err); err != nil {
			return nil, invalid(relativePath(file), err)
		}
	}
	return documents, nil
}

// substitute is template.Substitute within the limits. It notes the variables and the secrets that a text uses.
func (s *survey) substitute(file, text string, lookup template.Mapping) (string, error) {
	if err := s.budget.checkReferences(file, text); err != nil {
		return "", err
	}
	result, err := template.Substitute(text, s.variables.noting(text, s.watched(file, text, lookup)))
	s.secrets.noteWithin(result)
	return result, cmp.Or(s.budget.err, err)
}

// decode returns the documents of a file, with their aliases expanded.
func (s *survey) decode(file string) ([]document, error) {
	name := relativePath(file)
	c := s.read(composeFile(file))
	if c.err != nil {
		return nil, c.err
	}
	roots, err := yamlfile.ParseAll(name, c.text)
	if err != nil {
		return nil, err
	}

	var documents []document
	for _, root := range roots {
		if count := yamlfile.CountValues(root); count > maxValues { // even decoding it would take seconds
			return nil, s.budget.spend(file, extent{values: count})
		}
		s.straySpace = cmp.Or(s.straySpace, yamlfile.FindStraySpace(name, root))
		if root.Kind != yaml.MappingNode {
			return nil, cmp.Or(s.straySpace, error(yamlfile.Errorf(name, root, `expected key-value pairs, such as "services:"`)))
		}
		clearResets(root)
		var decoded map[string]any
		if err := root.Decode(&decoded); err != nil {
			return nil, invalid(name, err)
		}
		documents = append(documents, decoded)
	}
	return documents, nil
}

// clearResets replaces the values that compose-go drops with null.
func clearResets(n *yaml.Node) {
	switch n.Tag {
	case "!reset":
		*n = yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"}
	case "!override": // its content is taken as it is
	default:
		for _, child := range n.Content {
			clearResets(child)
		}
	}
}

// locate returns the path of an included or extended file, if the project may read it.
func (s *survey) locate(dir, name string) (string, error) {
	if isRemote(name) {
		return "", refuseInclude(fmt.Errorf("%s is not a file of the repository", name))
	}
	file := composeFile(inDir(dir, name))
	return file.path, s.admit(file)
}

// admit notes a file that compose-go will read from the disk, unless it is outside the repository.
func (s *survey) admit(file sourceFile) error {
	if _, err := s.repo.resolve(file.path); err != nil {
		return refuseInclude(err)
	}
	s.fromDisk[file] = true
	return nil
}

// checkUnchanged refuses a project if compose-go would find another text on the disk than the survey has seen.
func (s *survey) checkUnchanged(project string) error {
	for file := range s.fromDisk {
		if !file.read().equals(s.read(file)) {
			return refuseChange(project, relativePath(file.path)+" is different")
		}
	}
	return nil
}
