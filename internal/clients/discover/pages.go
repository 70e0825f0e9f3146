package discover

import (
	"context"
	"fmt"
	"mime"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/clients/template"
)

// This file finds requests for an application of which nothing is known. It sends only GET requests.

// healthPaths are where frameworks usually report an application's health. Those that tend to ask its dependencies come first.
var healthPaths = strings.Fields(`
	/readyz /ready /health/ready /actuator/health /q/health /__heartbeat__ /healthcheck /health /healthz /api/health /api/healthz
	/api/v1/health /_health /-/health /status /up /ping /livez /api`)

const (
	// maxGuessedPages keeps synonyms from filling the report.
	maxGuessedPages = 2
	maxRedirects    = 5
	// pageTimeout allows for an application that loads its code at the first request.
	pageTimeout = 5 * time.Second
	missingPath = "/capsize-no-such-page"
)

// Pages is the result of [Search.FindPages].
type Pages struct {
	Calls []string // as NAME=TEMPLATE; each has succeeded on every node
	Paths []string // of the Calls
	// Failures has a sentence for "/" and for each declared path that did not succeed.
	Failures []string
	// IsStarting is set if a request failed as it does while an application starts, so that a later search may find more.
	IsStarting bool
}

// FindPages tries "/", the paths of the declared health checks, and the usual paths of such checks.
func (s *Search) FindPages(ctx context.Context, nodes []Node, declared []string) (found Pages) {
	missing := s.visit(ctx, nodes[:1], missingPath)
	if missing.status == 0 { // each further request would wait as long
		return Pages{IsStarting: true, Failures: []string{fmt.Sprintf("%s does not respond: %v", nodes[0].Name, missing.err)}}
	}

	var tried, reached []string
	guessed := 0
	for _, path := range slices.Concat([]string{"/"}, declared, guessesBelow(s.visit(ctx, nodes[:1], "/"))) {
		isGuess := path != "/" && !slices.Contains(declared, path)
		if slices.Contains(tried, path) || isGuess && guessed == maxGuessedPages {
			continue
		}
		tried = append(tried, path)

		p := s.visit(ctx, nodes, path)
		switch {
		case p.err != nil:
			found.IsStarting = found.IsStarting || p.status == 0 || p.status >= http.StatusInternalServerError
			if !isGuess {
				found.Failures = append(found.Failures, fmt.Sprintf("GET %s failed: %v", path, p.err))
			}
		case slices.Contains(reached, p.path), isGuess && p.isFallback(missing):
		default:
			reached = append(reached, p.path)
			found.add(path, "health")
			if isGuess {
				guessed++
			}
		}
	}
	return found
}

// guessesBelow returns the healthPaths, also in the directory to which the home page redirects, such as /v1/.
func guessesBelow(home page) []string {
	paths := slices.Clone(healthPaths)
	if dir, isDir := strings.CutSuffix(home.path, "/"); isDir && home.err == nil && !strings.Contains(dir, "?") {
		for _, path := range healthPaths {
			paths = append(paths, dir+path)
		}
	}
	return paths
}

// add names a call without the words of its path, any of which may be an operation of a datatype.
func (p *Pages) add(path, stem string) {
	if path == "/" {
		stem = "home"
	}
	name := stem
	for n := 2; slices.ContainsFunc(p.Calls, func(call string) bool { return strings.HasPrefix(call, name+"=") }); n++ {
		name = fmt.Sprint(stem, "-", n)
	}
	p.Calls = append(p.Calls, name+"=GET "+path)
	p.Paths = append(p.Paths, path)
}

// page is the last response to a request and its redirects. Its status is 0 if there was none.
type page struct {
	response
	path string
	err  error // nil if the request has succeeded
}

// isFallback reports whether a page is what the server shows for any path, as a single-page application does.
func (p page) isFallback(missing page) bool {
	return missing.err == nil && missing.mediaType() == p.mediaType()
}

func (r response) mediaType() string {
	name, _, _ := mime.ParseMediaType(r.header.Get("Content-Type"))
	return name
}

// visit requests a path from each node, until that fails.
func (s *Search) visit(ctx context.Context, nodes []Node, path string) (p page) {
	for _, node := range nodes {
		if p = s.follow(ctx, node, path); p.err != nil {
			break
		}
	}
	return p
}

// follow follows the redirects that stay on a node. Only the home page may lead to another page, which could be a login form.
func (s *Search) follow(ctx context.Context, node Node, path string) (p page) {
	p.path = path
	for range maxRedirects {
		if p.response, p.err = s.sendWithin(ctx, pageTimeout, node, "GET "+p.path, nil); p.err != nil {
			return p
		}
		location := p.header.Get("Location")
		if p.status/100 != 3 || location == "" {
			_, p.err = p.outcome(template.Success, API{})
			return p
		}

		current, _, _ := strings.Cut(p.path, "?")
		next, err := (&url.URL{Scheme: node.scheme(), Host: node.Name, Path: current}).Parse(location)
		if err != nil || !s.isOn(node, next) || path != "/" && strings.TrimSuffix(next.Path, "/") != strings.TrimSuffix(current, "/") {
			p.err = fmt.Errorf("it redirects to %s", quote([]byte(location)))
			return p
		}
		p.path = next.RequestURI()
	}
	p.err = fmt.Errorf("it redirects %d times", maxRedirects)
	return p
}

// isOn reports whether a URL names a node, by its own name or by the header Host.
func (s *Search) isOn(node Node, location *url.URL) bool {
	asked := url.URL{Host: s.Header.Get("Host")}
	isAsked := asked.Host != "" && location.Hostname() == asked.Hostname()
	isOwnName := location.Host == node.Name || location.Host+":80" == node.Name || location.Host+":443" == node.Name
	return location.Scheme == node.scheme() && (isAsked || isOwnName)
}

func (n Node) scheme() string {
	if n.IsSecure {
		return "https"
	}
	return "http"
}

var (
	// pathInCheck matches the path of a URL, of a raw or Python request, or in the options of Node's http.get.
	pathInCheck = regexp.MustCompile(`(?:https?://[^/\s]+(?:\s*\+[^/]+)?|(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])[^/\s,]*|\w:\d+|` +
		`\b(?:GET|HEAD)['", ]+|\bpath['"]?\s*[:=]\s*['"])(/[\w./~%=?&-]*)`)
	writesInCheck = regexp.MustCompile(`\b(POST|PUT|PATCH|DELETE)\b|\.post\(|--(post-)?data\b`)
)

// PathsIn returns the paths that the command of a health check reads over HTTP.
func PathsIn(command string) (paths []string) {
	if writesInCheck.MatchString(command) {
		return nil
	}
	for _, match := range pathInCheck.FindAllStringSubmatch(command, -1) {
		if !strings.Contains(command, "/dev/tcp/"+match[0]) {
			path, _, _ := strings.Cut(match[1], "&&")
			paths = append(paths, path)
		}
	}
	return paths
}
