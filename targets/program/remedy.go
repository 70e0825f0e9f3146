package program

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/clients"
	"github.com/capsize-dev/capsize/internal/text/listening"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// startupFailure is the error of a node whose process was started, but exited or never became ready.
type startupFailure interface {
	Unwrap() error // the exit, or the last error of a readiness request
	Log() string   // the last lines that the node's processes wrote
}

var correctFormedScript = remedy.Plain(`correct the "formed" script, which failed each time that it was run`)

// remedy returns advice for the common reasons why a program does not serve in a node, or nil if the cause is unknown.
// It matches only text that the server or the operating system wrote.
func (t *target) remedy(err error, files named) remedy.Text {
	if errors.As(err, new(nodes.LeaderError)) {
		return remedy.Textf(`correct "leader", whose result must be the name, address or number of a node%s`, orWaitLonger(err))
	}
	if elsewhere, is := errors.AsType[listening.Error](err); is {
		return t.portRemedy(elsewhere)
	}
	var failure startupFailure
	if !errors.As(err, &failure) {
		return nil
	}
	var exit interface{ ExitCode() int }
	exited := errors.As(err, &exit)

	// The log and the response are searched separately. A healthy server may log "connection refused" about a peer,
	// and the response "404 Not Found" is not about a file.
	log := failure.Log()
	response := failure.Unwrap().Error()
	switch {
	case files.relative != "" && !t.writesConfig(files.relative):
		return remedy.Textf("write {here}/%s instead of %s, because each node starts in its own empty directory",
			filepath.Clean(files.relative), files.relative)
	case exited && t.plan.Empty == "" && !t.isImage() && missingProjectFile(log) != "":
		return remedy.Textf("each node starts in its own empty directory; copy %s there with %s",
			missingProjectFile(log), t.option("empty", copyScript(missingProjectFile(log))))
	case t.source != nil && mentionsMissingCgo(log):
		return remedy.Textf("the server needs cgo: use %s with CGO_ENABLED=1, or select a pure Go implementation with -tags",
			remedy.Set("runtime", "native"))
	case mentions(log, "read-only file system"):
		return remedy.Plain("configure the server to store its files in {data}; a node can write only to {data} and /tmp")
	case t.speaksMaelstrom():
		return maelstromRemedy(err, log, exited)
	case exited && t.joinRemedy(err, log) != nil:
		return t.joinRemedy(err, log)
	case exited && exit.ExitCode() == 0:
		return remedy.Plain("run the server in the foreground, not as a daemon")
	case errors.As(err, new(formedError)) && !mentions(log, "no such file") && !missingCommand.MatchString(log):
		return correctFormedScript
	case mentions(response, "tls handshake failed", "tls: "):
		return remedy.Textf("check that the server's port expects TLS, that the CA in %s has issued its certificate, "+
			"and whether it needs a client certificate",
			t.option("tls"))
	case errors.As(err, new(clients.SetupError)) && !mentions(response, "connection refused"):
		return remedy.Textf(`correct the request in "formed", which failed each time that it was sent%s`, t.orSendElsewhere(response))
	case errors.As(err, new(clients.NotReadyError)) && !t.clients.ReadyUsesServerPort():
		return remedy.Textf(`correct "ready", which must succeed on every healthy node%s`, orWaitLonger(failure.Unwrap()))
	case mentions(response, "connection refused") && !errors.As(err, new(formedError)):
		return remedy.Textf("make the server listen on 0.0.0.0:%d, set its port with %s, or increase %s",
			t.clients.Access().Port, t.option("port"), remedy.Set("start-timeout"))
	case t.plan.Formed == "" && mentions(response, "clusterdown hash slot not served"):
		return remedy.Textf("assign the slots of the Redis Cluster with %s",
			remedy.Set("formed", "redis-cli --cluster create {all-spaced:{ip}:6379} --cluster-yes"))
	case len(t.plan.Client) == 0 && mentions(response, "auth", "wrongpass", "does not exist"):
		return remedy.Textf("set the clients' credentials with %s (each part is optional)", t.option("login", "USER:PASSWORD/DATABASE"))
	case errors.As(err, new(clients.NoWriteError)):
		return remedy.Plain(`correct the write, or use "ready" to say when the next node may start: without it, capsize waits for a write to succeed`)
	case errors.As(err, new(clients.NotReadyError)):
		return remedy.Textf(`correct "ready", which must succeed on every healthy node%s`, orWaitLonger(failure.Unwrap()))
	case !exited && !mayNeedTime(failure.Unwrap()) && !mentions(log, "no such file") && !errors.As(err, new(formedError)):
		return t.responseRemedy(response)
	case exited && !t.isImage() && mentions(log, "no module named", "cannot find module", "cannot find package", "classnotfoundexception"):
		return remedy.Textf("if the library is installed in your home directory, but outside the project, share it with the nodes using %s",
			remedy.Set("show", "PATH"))
	case mentions(log, "no such file"), missingCommand.MatchString(log) && (exited || errors.As(err, new(formedError))):
		return remedy.Textf("if the missing file is in the host's /home, /root, /run or /tmp, share it with the nodes using %s",
			remedy.Set("show", "PATH"))
	}
	return nil
}

// portRemedy returns advice for a server that listens elsewhere than its clients expect.
func (t *target) portRemedy(e listening.Error) remedy.Text {
	orLater := remedy.Textf("; if it opens the port later, increase %s", remedy.Set("start-timeout"))
	reachable := listening.Reachable(e.Listeners)
	switch first := e.Listeners[0].Port(); {
	case e.OnlyLoopback():
		return remedy.Textf("make the server listen on 0.0.0.0:%d", e.Port)
	case len(reachable) == 0:
		return remedy.Textf("make the server listen on 0.0.0.0:%d, and set %s%s", first, t.option("port", fmt.Sprint(first)), orLater)
	case len(e.Listeners) == 1:
		return remedy.Textf("set %s%s", t.option("port", fmt.Sprint(first)), orLater)
	}
	return remedy.Textf("set %s to the clients' port, on which the server must listen with the address 0.0.0.0%s",
		t.option("port"), orLater)
}

// failedOpen matches the error of Go's os.Open, or that of the library viper, whose name lacks the extension.
var failedOpen = regexp.MustCompile(`\bopen ([\w./-]+): no such file|Config File \\?"([\w.-]+)\\?" Not Found`)

// configExtensions are those that viper tries most often.
var configExtensions = []string{"", ".yaml", ".yml", ".json", ".toml", ".env"}

// missingProjectFile returns a file that a server has failed to open by its relative path, although the current directory has it.
// The path needs no quotes in a script.
func missingProjectFile(log string) string {
	for _, found := range failedOpen.FindAllStringSubmatch(log, -1) {
		names := []string{found[1]}
		if found[2] != "" {
			names = nil
			for _, extension := range configExtensions {
				names = append(names, found[2]+extension)
			}
		}
		for _, name := range names {
			if info, err := os.Lstat(name); filepath.IsLocal(name) && err == nil && info.Mode().IsRegular() {
				return path.Clean(name)
			}
		}
	}
	return ""
}

// copyScript returns a script that copies a file of the project to the same relative path on a node.
func copyScript(file string) string {
	if dir := path.Dir(file); dir != "." {
		return fmt.Sprintf("mkdir -p ./%s && cp {here}/%s ./%[1]s", dir, file)
	}
	return "cp {here}/" + file + " ."
}

// missingCommand matches what shells and os/exec say about a missing file, but not a message such as "key not found".
var missingCommand = regexp.MustCompile(`(?i)(sh|: \d+|line \d+|exec): \S+: not found|(command|file) not found`)

// mayNeedTime reports whether the last error of a request is a timeout, or says that the server is still starting.
func mayNeedTime(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || stillStarting.MatchString(err.Error())
}

var stillStarting = regexp.MustCompile(`(?i)deadline exceeded|i/o timeout|connection refused|\b(starting|loading|initiali[sz]ing)\b`)

// orWaitLonger returns the end of a piece of advice, if more time could help.
func orWaitLonger(err error) remedy.Text {
	if mayNeedTime(err) {
		return remedy.Textf(", or increase %s", remedy.Set("start-timeout"))
	}
	return nil
}

// orSendElsewhere returns the end of a piece of advice, if a response sounds like that of a follower.
func (t *target) orSendElsewhere(response string) remedy.Text {
	if t.plan.ElsewhereIf == "" && mentions(response, "not the leader", "not leader", "not a leader") {
		return remedy.Textf(", or set %s to a pattern that matches this error", t.option("elsewhere_if"))
	}
	return nil
}

// responseRemedy returns advice for a server that was running, but responded to every readiness request with an error.
func (t *target) responseRemedy(response string) remedy.Text {
	const cause = "the server is running, but keeps returning this error; "
	switch {
	case len(t.plan.Calls) > 0 && t.orSendElsewhere(response) != nil:
		return remedy.Textf("if only the leader serves requests, set %s to a pattern that matches this error", t.option("elsewhere_if"))
	case mentions(response, "not the leader", "not leader"):
		return remedy.Textf("if only the leader serves requests, use %s to say when a node is ready", t.option("ready"))
	case len(t.plan.Client) > 0:
		return remedy.Plain("the client keeps returning this error; correct the client, or the server's configuration")
	case len(t.plan.Calls) > 0:
		return remedy.Textf(cause+"correct the template, or set %s if the error means that a key has no value", t.option("empty_if"))
	case t.plan.Speaks == "http" || t.plan.Speaks == "redis":
		return remedy.Textf(cause+"check its configuration and %s, or describe its requests with %s", t.option("speaks"), t.option("calls"))
	}
	return remedy.Plain(cause + "correct its configuration")
}

// failedJoin matches a line of a log that says that a node could not join. A usage message with a flag named join does not match.
var failedJoin = regexp.MustCompile(`(?i)(fail|error|cannot|could not|unable).*join|join.*(fail|error|refused|timeout)`)

// joinRemedy returns advice for a node that exited with a log, if that is because it could not join the cluster.
func (t *target) joinRemedy(err error, log string) remedy.Text {
	const lines = 3
	log = nodelog.LastLines(log, lines)
	var exit interface{ IsJoiner() bool }
	switch {
	case !errors.As(err, &exit) || !exit.IsJoiner():
		return nil
	case !t.joins() && failedJoin.MatchString(log):
		return remedy.Plain("write the arguments for joining as {joiners:TEXT}, so that the nodes start one after another")
	case t.joins() && mentions(log, "connection refused", "no such host"):
		return remedy.Plain("correct the address in {joiners:TEXT}: the first node was running, but the joiner could not connect to it")
	case t.joins() && failedJoin.MatchString(log):
		return remedy.Plain(`check the arguments in {joiners:TEXT}; if the first node was not ready for a joiner yet, use "ready" to say when it is`)
	}
	return nil
}

// mentions reports whether text contains one of the lower-case phrases, ignoring case.
func mentions(text string, phrases ...string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(phrases, func(phrase string) bool { return strings.Contains(text, phrase) })
}
