package template

import (
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/host/secret"
)

// This file tells the credentials that a call takes from a response from the IDs, which lead from a finding to the server's log and must
// stay readable.

var (
	// identifierName matches what names an object or its version, in the form that [secret.WordsOf] returns.
	identifierName = regexp.MustCompile(`\b(id|uuid|name|slug|number|location|url|referer|etag|version|revision)$|^if `)

	// fieldBefore matches the name of a parameter or a JSON field, and the start of its value, at the end of a text.
	fieldBefore = regexp.MustCompile(`([\w.%\[\]-]+)(?:=[^&=]*|"\s*:\s*\[?\s*(?:"[^"]*)?)$`)
	// tokenPart matches the credential in a whole Authorization or Set-Cookie header.
	tokenPart = regexp.MustCompile(`(?i)^(?:bearer|basic|token|jwt) +(\S+)$|^[\w.-]+=([^;=][^;]*)`)
)

func isIdentifierName(name string) bool { return identifierName.MatchString(secret.WordsOf(name)) }

// markCredentials sets isCredential in the template's references.
func (t *Template) markCredentials() {
	for i, r := range t.references {
		isInHeader := slices.ContainsFunc(t.Headers, func(h header) bool { return h.sendsAsCredential(r) })
		isInField := t.target.hasInCredentialField(r) || t.body.hasInCredentialField(r)
		t.references[i].isCredential = isInHeader || isInField || r.namesCredential()
	}
}

// namesCredential is false for the path .session.user.name, whose last field decides.
func (r Reference) namesCredential() bool {
	if r.pick.header != "" {
		return secret.IsCredentialName(r.pick.header)
	}
	return len(r.pick.steps) > 0 && secret.IsCredentialName(r.Name[strings.LastIndexByte(r.Name, '.')+1:])
}

// sendsAsCredential takes a header of an unknown kind for a credential, unless its value comes from the read of a datatype.
func (h header) sendsAsCredential(r Reference) bool {
	if !h.uses(r.Name) {
		return false
	}
	isIdentifier := r.Source == FromRead || isIdentifierName(h.name) || isIdentifierName(r.Name)
	return !isIdempotencyKey(h.name) && (secret.IsCredentialName(h.name) || !isIdentifier)
}

func (t text) hasInCredentialField(r Reference) bool {
	for i, p := range t {
		if p.placeholder != r.Name {
			continue
		}
		if field := fieldBefore.FindStringSubmatch(t[:i].fill(nil)); field != nil && secret.IsCredentialName(field[1]) {
			return true
		}
	}
	return false
}

// CredentialsIn returns the credentials that a request would send if it took the reference's value from a response.
func (r Reference) CredentialsIn(response Response, values Values) (credentials []string) {
	value, err := r.In([]Response{response}, values)
	if err != nil {
		return nil
	}
	if part := tokenPart.FindStringSubmatch(value); r.isCredential && part != nil {
		return []string{part[1] + part[2]}
	}
	if r.isCredential {
		return []string{value}
	}

	// A link from a response may bring its own token.
	_, query, _ := strings.Cut(value, "?")
	for parameter := range strings.SplitSeq(query, "&") {
		name, escaped, _ := strings.Cut(parameter, "=")
		if token, err := url.PathUnescape(escaped); err == nil && token != "" && secret.IsCredentialName(name) {
			credentials = append(credentials, token)
		}
	}
	return credentials
}
