package program

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/clients"
	"github.com/capsize-dev/capsize/targets/nodes"
)

type loggedFailure struct {
	error
	log string
}

func (f loggedFailure) Unwrap() error { return f.error }
func (f loggedFailure) Log() string   { return f.log }

type exitCode int

func (c exitCode) Error() string { return "exited" }
func (c exitCode) ExitCode() int { return int(c) }

func TestRemedyFitsTheCause(t *testing.T) {
	refused := errors.New("connect: connection refused")
	denied := errors.New("401 Unauthorized")
	for name, c := range map[string]struct {
		speaks string
		err    error
		want   string // "" for no advice
	}{
		"daemonizes":             {"http", loggedFailure{exitCode(0), ""}, "foreground"},
		"read-only file system":  {"http", loggedFailure{exitCode(1), "open /var/db: Read-only file system"}, "{data}"},
		"missing file":           {"http", loggedFailure{exitCode(1), "open /home/a.conf: no such file or directory"}, "--show"},
		"missing command":        {"http", loggedFailure{exitCode(127), "sh: 1: /home/a/kv: not found"}, "--show"},
		"missing key":            {"http", loggedFailure{exitCode(1), "load term: key not found"}, ""},
		"missing peer":           {"http", loggedFailure{exitCode(1), "raft: n2: not found"}, ""},
		"not listening":          {"http", loggedFailure{refused, "snapshot not found"}, "--port"},
		"unformed Redis Cluster": {"redis", loggedFailure{errors.New("CLUSTERDOWN Hash slot not served"), ""}, "--formed"},
		"wrong login":            {"http", loggedFailure{denied, ""}, "--login"},
		"etcd's login":           {"etcd", loggedFailure{denied, ""}, "--login"},
		"HTTP status":            {"http", loggedFailure{errors.New("404 Not Found"), ""}, "--call"},
		"error and a noisy log":  {"redis", loggedFailure{errors.New("ERR no leader"), "snapshot not found"}, "keeps returning"},
		"follower":               {"redis", loggedFailure{errors.New("CLUSTERDOWN node is not the leader"), ""}, "--ready"},
		"timeout":                {"http", loggedFailure{context.DeadlineExceeded, "snapshot not found"}, ""},
		"still loading":          {"redis", loggedFailure{errors.New("LOADING the dataset"), ""}, ""},
		"peer refuses":           {"http", loggedFailure{exitCode(1), "dial n2: connection refused"}, ""},
		"log mentions auth":      {"http", loggedFailure{exitCode(1), "auth module loaded"}, ""},
		"no process was started": {"http", errors.New("lstat /opt/kv: no such file or directory"), ""},
	} {
		server := mustTarget(t, plans.Plan{Speaks: c.speaks})
		got := server.remedy(fmt.Errorf("start: %w", c.err), named{}).String()
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got advice %q, want %q", name, got, c.want)
		}
	}

	withClient := mustTarget(t, plans.Plan{Client: plans.Command{os.Args[0]}})
	if got := withClient.remedy(loggedFailure{denied, ""}, named{}).String(); !strings.Contains(got, "correct the client") {
		t.Errorf("a user's client has no login, but the advice is %q", got)
	}
}

func TestMoreTimeIsAdvisedOnlyIfItCouldHelp(t *testing.T) {
	server := mustTarget(t, plans.Plan{Speaks: "http"})
	for cause, helps := range map[error]bool{errors.New("500 no table"): false, context.DeadlineExceeded: true} {
		for _, err := range []error{nodes.LeaderError{Err: cause}, loggedFailure{clients.NotReadyError{Err: cause}, ""}} {
			if got := server.remedy(err, named{}).String(); got == "" || strings.Contains(got, "--start-timeout") != helps {
				t.Errorf("the advice for %q is %q", err, got)
			}
		}
	}
}

func TestAdviceForARefusedProbeFitsItsPort(t *testing.T) {
	for ready, want := range map[string]string{"GET /health": "--port", "GET :8008/health": `correct "ready"`, "nc -z n1 8008": `correct "ready"`} {
		server := mustTarget(t, plans.Plan{Speaks: "http", Port: 8080, Ready: ready})
		if got := server.remedy(loggedFailure{clients.NotReadyError{Err: errors.New("connection refused")}, ""}, named{}).String(); !strings.Contains(got, want) {
			t.Errorf("%s: got advice %q, want %q", ready, got, want)
		}
	}
}

func TestMissingProjectFile(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.CopyFS(".", fstest.MapFS{"conf/app.json": {}, "config/config.go": {}, "config.yml": {}}); err != nil {
		t.Fatal(err)
	}
	for log, want := range map[string]string{
		"open wal: no such file or directory\nopen ./conf/app.json: no such file or directory": "conf/app.json",
		`Config File "config" Not Found in "[/data]"`:                                          "config.yml",
		"open /etc/hosts: no such file or directory":                                           "",
		"open config: no such file or directory":                                               "",
	} {
		if got := missingProjectFile(log); got != want {
			t.Errorf("%s: got %q, want %q", log, got, want)
		}
	}
}
