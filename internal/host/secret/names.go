package secret

import (
	"regexp"
	"strings"
)

var (
	// credentialName matches the name of a header, a parameter or a field that has a credential, in the form that [WordsOf] returns.
	credentialName = regexp.MustCompile(`token|secret|session|cookie|credential|passw|passcode|[cx]srf|jwt|bearer|signature|authori[sz]ation|` +
		`authentic|(api|access|private|auth) ?key|\b(o?auth|sess|sessid|sid|sig|otp|pwd)\b|\b(access|refresh)$`)

	wordStart = regexp.MustCompile(`([a-z\d])([A-Z])`)
	word      = regexp.MustCompile(`[a-z]+`)
)

// WordsOf returns a name such as X-Api-Key, api_key or apiKey as lower-case words with spaces between them.
func WordsOf(name string) string {
	separated := wordStart.ReplaceAllString(name, "$1 $2")
	return strings.Join(word.FindAllString(strings.ToLower(separated), -1), " ")
}

// IsCredentialName reports whether a header, a variable or a field is named like a credential.
func IsCredentialName(name string) bool { return credentialName.MatchString(WordsOf(name)) }
