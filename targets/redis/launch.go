package redis

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	known "github.com/capsize-dev/capsize/internal/datastore/product"
)

// loginOf implements Family.Login. A flag comes first, because it overrides everything else and the official images read no variable.
// A file comes last, because it may be a template that a script fills in from the variables.
func loginOf(l known.Launch) known.Login {
	variable := l.Variable("REDIS_PASSWORD", "VALKEY_PASSWORD")
	inFile := configured(l, "requirepass")
	if slices.ContainsFunc(l.Words(), func(word string) bool { return strings.Contains(word, "sentinel") }) {
		// A sentinel may have the variable only to log in to the servers that it monitors.
		variable = cmp.Or(l.Variable("REDIS_SENTINEL_PASSWORD", "VALKEY_SENTINEL_PASSWORD"), inFile, variable)
	}
	return known.Login{Password: cmp.Or(secretOf(l), flagOf(l, "requirepass"), variable, inFile)}
}

// passwordFromFile matches the usual way in which a script passes a secret of Compose.
var passwordFromFile = regexp.MustCompile(`--requirepass\s+"?\$\(\s*cat\s+([^\s)]+)\s*\)`)

// secretOf returns the password that the server's script reads from a file, or "".
func secretOf(l known.Launch) string {
	match := passwordFromFile.FindStringSubmatch(strings.Join(l.Args, " "))
	if match == nil {
		return ""
	}
	return strings.TrimRight(l.ReadFile(match[1]), "\n")
}

// flagVariables hold further arguments of the server, in the images of Redis Stack, Valkey and Bitnami.
var flagVariables = []string{"REDIS_ARGS", "VALKEY_EXTRA_FLAGS", "REDIS_EXTRA_FLAGS"}

// flagOf returns the value that the server's arguments give to a directive, or "".
func flagOf(l known.Launch, directive string) string {
	extra := l
	extra.Args = []string{"sh", "-c", l.Variable(flagVariables...)}
	return cmp.Or(l.Flag("--"+directive), extra.Flag("--"+directive))
}

// implicitFiles are the configuration files that the images of Redis Stack and Bitnami read if they are mounted.
var implicitFiles = []string{
	"/redis-stack.conf",
	"/opt/bitnami/redis/mounted-etc/redis.conf", "/opt/bitnami/redis/mounted-etc/overrides.conf",
	"/opt/bitnami/valkey/mounted-etc/valkey.conf", "/opt/bitnami/valkey/mounted-etc/overrides.conf",
}

// configured returns the last value of a directive in the mounted configuration files, or "".
func configured(l known.Launch, directive string) (value string) {
	named := slices.DeleteFunc(l.Words(), func(word string) bool { return !strings.HasSuffix(word, ".conf") })
	for _, file := range slices.Concat(implicitFiles, named) {
		for line := range strings.Lines(l.ReadFile(file)) {
			words := strings.Fields(line)
			if len(words) > 1 && strings.EqualFold(words[0], directive) {
				value = unquote(strings.TrimSpace(strings.Replace(line, words[0], "", 1)))
			}
		}
	}
	return value
}

// unquote returns the text of an argument in a configuration file.
func unquote(argument string) string {
	if len(argument) > 1 && argument[0] == '\'' {
		return strings.ReplaceAll(argument[1:len(argument)-1], `\'`, "'")
	}
	if text, err := strconv.Unquote(argument); err == nil && argument[0] == '"' {
		return text
	}
	return argument
}
