package template

import (
	"regexp"
	"strings"
)

var (
	loginPath     = regexp.MustCompile(`(?i)((\b|_)(log|sign)[-_]?[io]n(\.\w+)?|/sessions?/new)/?$`)
	sessionPath   = regexp.MustCompile(`(?i)session|auth(\b|enticat)|token|login|security_check`)
	passwordName  = regexp.MustCompile(`(?i)pass|pwd`)
	passwordField = regexp.MustCompile(`(?i)type=["']?password`)
)

// IsLoginPath reports whether a path has a customary name of a login page.
func IsLoginPath(path string) bool { return loginPath.MatchString(path) }

// SendsPassword reports whether the body of the request names a password.
func (t *Template) SendsPassword() bool { return passwordName.MatchString(t.body.fill(nil)) }

// LogsIn reports whether the request submits a login.
func (t *Template) LogsIn() bool {
	if t.Protocol != HTTP || t.IsSafe() {
		return false
	}
	path, _, _ := strings.Cut(t.Path(), "?")
	return IsLoginPath(path) || sessionPath.MatchString(path) && t.SendsPassword()
}

// IsPage reports whether the response is HTML.
func (r Response) IsPage() bool { return strings.HasPrefix(r.header.Get("Content-Type"), "text/html") }

// HasPasswordField reports whether the response has a form that asks for a password.
func (r Response) HasPasswordField() bool { return passwordField.MatchString(r.body) }
