package inspect

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

// This file has the hints that a container's command gives. Like those of names, they only say what is worth waiting for.

var (
	// clientPrograms come with the images of datastores, and serve nothing.
	clientPrograms = strings.Fields(`
		cqlsh createdb etcdctl mariadb mariadb-dump mongo mongodump mongoimport mongorestore mongosh mysql mysqladmin mysqldump nodetool
		pg_dump pg_dumpall pg_isready pg_restore pgbench psql rabbitmqadmin rabbitmqctl redis-cli valkey-cli`)
	shellUtilities = strings.Fields(`: [ [[ break cat date echo exit export false for grep gzip printf set sleep test true wc`)
	shellKeywords  = strings.Fields(`! { } do done elif else exec fi if then until while`)
	shells         = strings.Fields(`ash bash sh`)

	// notCommands matches comments, quoted texts and the redirections that contain a separator.
	notCommands      = regexp.MustCompile(`(?m)^\s*#.*|"(?:[^"\\]|\\.)*"|'[^']*'|>&\d|\\\n`)
	commandSeparator = regexp.MustCompile("[;&|\n()`]")
	endlessLoop      = regexp.MustCompile(`\bwhile\s+(true|:|sleep\s+\S+)\s*[;\n]`)
	leavesLoop       = regexp.MustCompile(`(?m)\bbreak\b|\bexit(\s+0|\s*;|\s*$)`)
)

// scriptOf returns the inline or mounted shell script with which the file starts a container, or else its program, or "".
func scriptOf(c *project.Container) string {
	args := slices.Concat(c.Entrypoint, c.Command)
	i := slices.IndexFunc(args, func(arg string) bool {
		return !slices.Contains(shells, arg) && !isShellPath(arg) && !strings.HasPrefix(arg, "-")
	})
	if i < 0 || strings.HasPrefix(args[0], "-") {
		return ""
	}
	if text := readText(c, args[i]); text != "" {
		return text
	}
	return args[i]
}

func isShellPath(arg string) bool {
	return path.IsAbs(arg) && !strings.Contains(arg, " ") && slices.Contains(shells, path.Base(arg))
}

// runsOnlyClients reports whether a container has the image of a datastore only for a program such as psql.
func runsOnlyClients(c *project.Container) bool {
	script := scriptOf(c)
	if !slices.ContainsFunc(clientPrograms, func(program string) bool { return strings.Contains(script, program) }) {
		return false
	}
	for _, command := range commandSeparator.Split(notCommands.ReplaceAllString(script, "_"), -1) {
		words := strings.Fields(command)
		i := slices.IndexFunc(words, func(word string) bool { return !slices.Contains(shellKeywords, word) && !strings.Contains(word, "=") })
		if i < 0 || slices.Equal(words, []string{"_"}) {
			continue
		}
		if program := path.Base(words[i]); !slices.Contains(clientPrograms, program) && !slices.Contains(shellUtilities, program) {
			return false
		}
	}
	return true
}

// workerWords end the names of services that do background work for good.
var workerWords = strings.Fields(`beat celery consumer consumers cron scheduler sidekiq worker workers`)

// looksLikeWorker reports whether a container's name or script suggests that it never finishes.
func looksLikeWorker(c *project.Container) bool {
	if words := project.Words(c.Service); len(words) > 0 && slices.Contains(workerWords, words[len(words)-1]) {
		return true
	}
	script := scriptOf(c)
	return endlessLoop.MatchString(script) && !leavesLoop.MatchString(script)
}
