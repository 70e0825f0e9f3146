package wire

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
)

// HTTPHead identifies a request, or the response to it. It has no header values, because they may be credentials.
type HTTPHead struct {
	Method string
	Target string // as in the request line, with the query
	Status int    // 0 for a request
}

// Path returns the path of the target.
func (h HTTPHead) Path() string {
	path, _, _ := strings.Cut(h.localTarget(), "?")
	return path
}

// localTarget returns the target without the scheme and the authority that a request to a proxy has, since these may include a password.
func (h HTTPHead) localTarget() string {
	_, rest, isAbsolute := strings.Cut(h.Target, "://")
	if !isAbsolute || strings.HasPrefix(h.Target, "/") {
		return h.Target
	}
	_, path, _ := strings.Cut(rest, "/")
	return "/" + path
}

// label returns a label such as "GET /keys/*" or "200 OK to GET /keys/*". Its detail is the exact target, if the kind does not show it.
func (h HTTPHead) label() Label {
	pattern := pathPattern(h.Path())
	label := Label{Kind: h.Method + " " + pattern, Rank: RankRequest}
	if h.Status != 0 {
		status := strings.TrimSpace(fmt.Sprint(h.Status, " ", http.StatusText(h.Status)))
		label.Kind = status + " to " + label.Kind
	}
	if target := h.localTarget(); target != pattern {
		label.Detail = target
	}
	label.RestKind = "body of " + label.Kind
	return label
}

// pathPattern replaces the segments of a path that seem to be IDs, numbers or keys with "*".
func pathPattern(path string) string {
	const maxSegments = 6 // including the empty one before the first slash

	segments := strings.SplitN(path, "/", maxSegments+1)
	for i, segment := range segments {
		// A key may contain slashes, so it ends the pattern.
		if i == maxSegments || i > 0 && segment != "" && precedesKey(segments[i-1]) && !isKeyOperation(segment) {
			return strings.Join(segments[:i], "/") + "/*"
		}
		if !isRouteName(segment) {
			segments[i] = "*"
		}
	}
	return strings.Join(segments, "/")
}

func precedesKey(segment string) bool {
	return slices.Contains([]string{"key", "keys", "kv"}, segment)
}

func isKeyOperation(segment string) bool {
	return slices.Contains([]string{"get", "put", "set", "delete", "cas", "range", "txn"}, segment)
}

// isRouteName reports whether a segment is a word or an API version, such as "append-entries" or "v2".
func isRouteName(segment string) bool {
	const maxLength = 24

	if number, found := strings.CutPrefix(segment, "v"); found && len(number) <= 2 && consistsOf(number, "0123456789") {
		return true
	}
	return len(segment) <= maxLength && consistsOf(segment, upperCase+"abcdefghijklmnopqrstuvwxyz-_.")
}

func isMethod(word string) bool {
	const maxLength = 20
	return word != "" && len(word) <= maxLength && consistsOf(word, upperCase+"-")
}

const upperCase = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"

func consistsOf(text, characters string) bool { return strings.Trim(text, characters) == "" }
