package discover

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// commonRoutes are tried after those of the source.
var commonRoutes = []string{"", "/kv", "/key", "/keys", "/store", "/data", "/cache", "/get", "/set", "/put", "/v1/kv", "/api/kv", "/registers"}

// What the name of a route says about it. A request to the wrong one could erase the value that is being looked for, or stop the server.
var (
	isWriteRoute = regexp.MustCompile(`(?i)\b(set|put|write|add|create|update|insert)`)
	isReadRoute  = regexp.MustCompile(`(?i)\b(get|read|fetch)`)
	isOtherRoute = regexp.MustCompile(`(?i)\b(del|remove|flush|clear|reset|shut|stop|quit|kill|crash|join|leave|raft|vote|request-?vote|append|` +
		`heartbeat|snapshot|replicat|cluster|peer|member|debug|metric|health|watch|admin|tmp|var|etc|usr|dev)`)
)

// writeShapes are the usual ways to send a key and a value to a route. The simplest come first, because a server that stores any body
// accepts the others too.
var writeShapes = []string{
	`/{key} {value}`, `/{key} {"value": "{value}"}`, ` {"key": "{key}", "value": "{value}"}`, ` {"{key}": "{value}"}`,
	`?key={key}&value={value}`, `?key={key}&val={value}`, `/{key}/{value}`, `/{key}?value={value}`, `?key={key} {value}`,
	` key={key}&value={value}`, `/{key} value={value}`, ` {"key": "{key}", "value": "{value|base64}"}`,
}

// writeCandidates returns the templates that may write a key.
func writeCandidates(routes []string) (templates []string) {
	for _, route := range routes {
		if isReadRoute.MatchString(route) {
			continue
		}
		for _, shape := range writeShapes {
			templates = append(templates, request("PUT", route, shape), request("POST", route, shape))
			if isWriteRoute.MatchString(route) && !strings.Contains(shape, " ") {
				templates = append(templates, request("GET", route, shape))
			}
		}
	}
	return templates
}

// readCandidates returns the templates that may read a key, without the place of the result.
func readCandidates(routes []string) (templates []string) {
	for _, route := range routes {
		if !isWriteRoute.MatchString(route) {
			templates = append(templates, request("GET", route, "/{key}"), request("GET", route, "?key={key}"))
		}
		if isReadRoute.MatchString(route) {
			templates = append(templates, request("POST", route, ` {"key": "{key}"}`))
		}
	}
	return templates
}

func request(method, route, shape string) string {
	if route == "" && !strings.HasPrefix(shape, "/") {
		route = "/"
	}
	return method + " " + route + shape
}

// placesOf returns what could follow a read's request to pick a value from its response, the simplest first.
func placesOf(body []byte, key, value string) []string {
	encoded := base64.StdEncoding.EncodeToString([]byte(value))
	before, _, hasValue := strings.Cut(string(body), value)
	if !hasValue && !strings.Contains(string(body), encoded) {
		return nil
	}

	places := []string{""}
	decoder := json.NewDecoder(strings.NewReader(string(body)))
	decoder.UseNumber()
	if document := any(nil); decoder.Decode(&document) == nil {
		for _, path := range pathsTo(value, document, key) {
			places = append(places, " -> "+path)
		}
		for _, path := range pathsTo(encoded, document, key) {
			places = append(places, " -> "+path+"|base64")
		}
	}
	if hasValue { // the key differs between reads, so only the text after it can anchor the value
		parts := strings.Split(before, key)
		places = append(places, " -> /"+quoteRegexp(parts[len(parts)-1])+`(\d+)/`)
	}
	return places
}

var plainField = regexp.MustCompile(`^[A-Za-z_]\w*$`)

// pathsTo returns the paths at which a JSON document has a text, as a string or a number.
func pathsTo(text string, document any, key string) (paths []string) {
	below := func(step string, child any) {
		for _, path := range pathsTo(text, child, key) {
			paths = append(paths, step+strings.TrimSuffix(path, "."))
		}
	}
	switch d := document.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(d)) {
			switch {
			case name == key:
				below(".{key}", d[name])
			case plainField.MatchString(name):
				below("."+name, d[name])
			default:
				below(fmt.Sprintf(".%q", name), d[name])
			}
		}
	case []any:
		for i, element := range d {
			below(fmt.Sprintf("[%d]", i), element)
		}
	default:
		if fmt.Sprint(d) == text {
			paths = append(paths, ".")
		}
	}
	return paths
}

// quoteRegexp returns an expression for a text that fits into one line of a template, between slashes.
func quoteRegexp(text string) string {
	return strings.NewReplacer("/", `\x2f`, "\n", `\n`, "\r", `\r`).Replace(regexp.QuoteMeta(text))
}

// fixedStart returns the words with which a response begins, up to the key or the first number.
func fixedStart(body []byte, key string) string {
	text, _, _ := strings.Cut(strings.TrimSpace(string(body)), key)
	if at := strings.IndexAny(text, "0123456789\n"); at >= 0 {
		text = text[:at]
	}
	return strings.TrimSpace(text)
}

var (
	saysMissing   = regexp.MustCompile(`(?i)not[ _-]?found|(does ?n.t|not) exist|no such key|unknown key|no value|\(nil\)`)
	saysNotLeader = regexp.MustCompile(`(?i)not[ _-]?(the |a )?(current |raft |cluster )?leader\b`)
)
