package discover

import (
	"context"
	"encoding/json"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// This file finds further pages for an application whose home page and health checks use none of its dependencies.

var (
	// documentPaths are where frameworks usually publish an OpenAPI document.
	documentPaths = strings.Fields(`
		/openapi.json /api/openapi.json /api/v1/openapi.json /swagger.json /swagger.v1.json /swagger/v1/swagger.json /swagger/doc.json
		/v3/api-docs /docs-json /api-json /api/schema/?format=json /q/openapi?format=json`)
	// plainPath matches a path without parameters, which also means nothing else in a template.
	plainPath = regexp.MustCompile(`^/[\w./~-]*$`)
)

// maxDocumentedPaths limits the requests to a large API.
const maxDocumentedPaths = 30

// AddDocumented adds GET requests from an application's OpenAPI document that succeed on every node, and that are worth sending.
func (s *Search) AddDocumented(ctx context.Context, nodes []Node, to *Pages, isUseful func(path string) bool) {
	added := 0
	for _, path := range s.documentedPaths(ctx, nodes[0]) {
		if added < maxGuessedPages && !slices.Contains(to.Paths, path) && s.visit(ctx, nodes, path).err == nil && isUseful(path) {
			to.add(path, "page")
			added++
		}
	}
}

// openAPIDocument has the fields of versions 2 and 3 that lead to a path.
type openAPIDocument struct {
	BasePath string
	Servers  []struct{ URL string }
	Paths    map[string]struct{ Get json.RawMessage }
}

func (s *Search) documentedPaths(ctx context.Context, node Node) []string {
	for _, at := range documentPaths {
		var document openAPIDocument
		if p := s.follow(ctx, node, at); p.err == nil && json.Unmarshal(p.body, &document) == nil && len(document.Paths) > 0 {
			return document.plainPaths()
		}
	}
	return nil
}

func (d openAPIDocument) plainPaths() (paths []string) {
	base := d.BasePath
	if len(d.Servers) > 0 {
		if server, err := url.Parse(d.Servers[0].URL); err == nil {
			base = server.Path
		}
	}
	for _, path := range slices.Sorted(maps.Keys(d.Paths)) {
		if whole := strings.TrimSuffix(base, "/") + path; d.Paths[path].Get != nil && plainPath.MatchString(whole) {
			paths = append(paths, whole)
		}
	}
	return paths[:min(len(paths), maxDocumentedPaths)]
}
