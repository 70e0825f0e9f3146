package credential

import (
	"regexp"
	"slices"
	"strings"
)

// This file decides from a name whether its value is a secret.

var (
	// secretVariable matches a name that ends in a word for a secret, or in such a word and a number.
	secretVariable = regexp.MustCompile(`(?i)(pass(words?|wd|phrase)?|pwd?|secret|token|cookie|auth|` +
		`credentials?|salt|([_.-]|api|access|secret|private|master)key)[_.-]?\d*$`)
	// qualifiedName matches a name in which other words follow, such as SECRET_KEY_BASE.
	qualifiedName = regexp.MustCompile(`(?i)(password|passwd|secret|(^|[_.-])(pass|pwd?|token|api_?key))[_.-]`)
	// settingName matches the qualified names that are about a secret, such as PASSWORD_FILE.
	settingName = regexp.MustCompile(`(?i)[_.-](file|path|dir|ur[il]|endpoint|host|port|name|id|type|mode|method|` +
		`encryption|algorithm|policy|provider|backend|header|prefix|issuer|audience|length|size|ttl|timeout|lifetime|` +
		`expir\w*|seconds|minutes|ms)$`)

	// secretField is narrower than secretVariable, because a flag or a field named "auth" or "key" is mostly a setting.
	secretField = regexp.MustCompile(`(?i)(pass(word|wd|phrase)|pwd|secret|token|(^|[_.-]|require)pass|masterauth|` +
		`(api|access|secret|private|master|account|subscription|license|auth|functions)[_.-]?key|^sig|signature)$`)
	// harmlessField matches etcd's name for a cluster, and the tokens that order or paginate requests.
	harmlessField = regexp.MustCompile(`(?i)(cluster|fenc(e|ing)|page|continuation|initial)[_.-]?token$`)

	// doubtfulField matches the fields and the headers that are secret only if their value looks random.
	doubtfulField = regexp.MustCompile(`(?i)(auth|key|code)$|^x-`)
	// bundlerLogin matches the variables in which Bundler has the login for a host.
	bundlerLogin = regexp.MustCompile(`^BUNDLE_\w+__[A-Z]{2,3}$`)

	tokenValue    = regexp.MustCompile(`^[\w%=/+-]{16,}$`)
	hexValue      = regexp.MustCompile(`^[[:xdigit:]]{20,}$`)
	quantityValue = regexp.MustCompile(`^\d{1,5}[a-z]{0,2}$`)
	switchValue   = regexp.MustCompile(`(?i)^(true|false|none|null|enabled|disabled|required|optional)$`)
	// pathValue needs more than a leading slash, which one base64 password in 64 has too.
	pathValue = regexp.MustCompile(`^(\.\.?|/[a-z][a-z_-]{2,})(/[\w.-]+)+/?$`)
)

// InVariable reports whether the whole value of an environment variable is a secret.
func InVariable(name, value string) bool {
	isAboutSecret := settingName.MatchString(name) || quantityValue.MatchString(value)
	isQualified := qualifiedName.MatchString(name) && !isAboutSecret
	isNamed := isQualified || secretVariable.MatchString(name) || bundlerLogin.MatchString(name)
	return isNamed && name != "PWD" && !isSetting(value)
}

func inField(name, value string) bool {
	isNamed := secretField.MatchString(name) || doubtfulField.MatchString(name) && looksRandom(value)
	return isNamed && !harmlessField.MatchString(name) && !isSetting(value)
}

func looksRandom(value string) bool {
	hasBothCases := value != strings.ToLower(value) && value != strings.ToUpper(value)
	isMixed := tokenValue.MatchString(value) && hasBothCases && strings.ContainsAny(value, "0123456789")
	return isMixed || hexValue.MatchString(value)
}

func isSetting(value string) bool {
	return switchValue.MatchString(value) || pathValue.MatchString(value)
}

// publicDefaults are passwords that are no secret, and that occur in the logs of many servers as ordinary words.
var publicDefaults = []string{"admin", "default", "example", "guest", "mysql", "password", "postgres", "redis", "root"}

// IsPublic reports whether a value is the well-known default password of some server.
func IsPublic(value string) bool { return slices.Contains(publicDefaults, value) }
