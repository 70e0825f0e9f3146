package compose

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/compose-spec/compose-go/v2/types"
)

// catalog has the services that "extends" can name in a file. Compose merges the definitions of one name.
type catalog map[string][]*definition

// origin is where a service is defined.
type origin struct {
	file  string
	dir   string // for the path of an extended file
	scope *scope
}

// definition is what one document says about a service or a job.
type definition struct {
	origin
	keys       document
	neighbours catalog
	isVisiting bool
}

// define adds the services and the jobs of a document, and returns them. It skips invalid ones, which compose-go reports.
func (c catalog) define(d document, from origin) (added []*definition) {
	for _, section := range []string{"services", "jobs"} {
		entries, _ := d[section].(map[string]any)
		for _, name := range slices.Sorted(maps.Keys(entries)) {
			if keys, isValid := entries[name].(map[string]any); isValid {
				service := &definition{origin: from, keys: keys, neighbours: c}
				c[name] = append(c[name], service)
				added = append(added, service)
			}
		}
	}
	return added
}

// visitService spends what a service has beyond its own text: the ports of its ranges, and a copy of each service that it extends.
func (s *survey) visitService(service *definition) error {
	if service.isVisiting { // compose-go reports the cycle
		return nil
	}
	service.isVisiting = true
	defer func() { service.isVisiting = false }()

	if err := s.spendPorts(service); err != nil {
		return err
	}
	bases, err := s.basesOf(service)
	if err != nil {
		return err
	}
	for _, base := range bases {
		if err := s.budget.spend(service.file, extentOf(map[string]any(base.keys))); err != nil {
			return err
		}
		if err := s.visitService(base); err != nil {
			return err
		}
	}
	return nil
}

func (s *survey) spendPorts(service *definition) error {
	entries, _ := service.keys["ports"].([]any)
	for _, entry := range entries {
		text, _ := entry.(string)
		ports, _ := types.ParsePortConfig(text) // only a valid text can be a range
		if err := s.budget.spend(service.file, extent{values: len(ports)}); err != nil {
			return err
		}
	}
	return nil
}

// basesOf returns the definitions of the service that another one extends.
func (s *survey) basesOf(service *definition) ([]*definition, error) {
	var base types.ExtendsConfig
	switch extends := service.keys["extends"].(type) {
	case string:
		base.Service = extends
	case map[string]any:
		base.Service, _ = extends["service"].(string)
		base.File, _ = extends["file"].(string)
	}
	if base.File == "" {
		return service.neighbours[base.Service], nil
	}

	file, err := s.locate(service.dir, base.File)
	if err != nil {
		return nil, err
	}
	services, err := s.extendedFile(file, service.scope)
	return services[base.Service], err
}

// extendedFile returns the services of a file that "extends" names. Compose loads it once in each scope, and ignores its includes.
func (s *survey) extendedFile(file string, in *scope) (catalog, error) {
	if known := in.extended[file]; known != nil {
		return known, nil
	}
	documents, err := s.expand(file, in)
	if err != nil {
		return nil, err
	}

	services := catalog{}
	for _, d := range documents {
		for _, service := range services.define(d, origin{file: file, dir: filepath.Dir(file), scope: in}) {
			if err := s.spendPorts(service); err != nil {
				return nil, err
			}
		}
	}
	in.extended[file] = services
	return services, nil
}
