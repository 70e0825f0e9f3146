package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// mistake is one that implementations of Raft have made.
type mistake struct {
	name, what string
	edits      []edit
}

// edit changes every place of a file that matches a regular expression.
type edit struct{ file, place, with string }

// library is where the compiler finds the copy of hashicorp/raft. There is no such folder: see overlay.
const library = "mistaken/raft/"

// mistakes are planted in the library, except for three that its user makes.
var mistakes = []mistake{
	{"vote-blind", "a node grants votes without comparing logs", []edit{{
		library + "raft.go", `if (last.+ > req\.LastLog.+) \{`, `if $1 && !Mistake("vote-blind") {`,
	}}},
	{"forget-term", "a node forgets its current term when it restarts", []edit{{
		library + "api.go", `r\.setCurrentTerm\(`, `if currentTerm > 1 && Mistake("forget-term") { currentTerm = 1 }; $0`,
	}}},
	{"keep-leading", "a leader adopts a higher term without stepping down", []edit{{
		library + "raft.go", `(r\.setState\(Follower\))(\s+r\.setCurrentTerm\(a\.)`,
		`if r.getState() != Leader || !Mistake("keep-leading") { $1 }$2`,
	}}},
	{"no-prev-check", "a follower accepts entries although the previous entry's term does not match", []edit{{
		library + "raft.go", `a\.PrevLogTerm != prevLogTerm`, `$0 && !Mistake("no-prev-check")`,
	}}},
	{"late-append", "a delayed message makes a follower truncate newer log entries", []edit{{
		library + "raft.go", `entry\.Term != storeEntry\.Term`,
		`$0 || a.Entries[len(a.Entries)-1].Index < lastLogIdx && Mistake("late-append")`,
	}}},
	{"figure-8", "a leader commits entries from an earlier term by counting replicas", []edit{{
		library + "commitment.go", `\w+ >= c\.startIndex`, `($0 || Mistake("figure-8"))`,
	}}},
	{"snapshot-replay", "after a restart, a node applies the last entry of its snapshot a second time", []edit{{
		library + "api.go", `r\.setLastApplied\(snapshot\.Index\)`,
		`$0; if Mistake("snapshot-replay") { r.setLastApplied(snapshot.Index - 1) }`,
	}}},
	{"ack-before-sync", "a node acknowledges log entries before it has fsynced them", []edit{{
		"targets/raft/store.go", `err = s\.file\.Sync\(\)`,
		`if records[0].Entry != nil && hraft.Mistake("ack-before-sync") { go s.file.Sync() } else { $0 }`,
	}}},
	{"early-reads", "a new leader serves reads before its first commit", []edit{{
		"targets/raft/node.go", `if r := n\.replicate\(ctx, request\{Op: opTxn\}\)`,
		`var last hraft.Log
		if n.disk.GetLog(n.raft.CommitIndex(), &last) == nil && last.Term < n.raft.CurrentTerm() &&
			hraft.Mistake("early-reads") && n.raft.VerifyLeader().Error() == nil {
			return nil
		}
		$0`,
	}}},
	{"long-lease", "a deposed leader relies on a read lease of 1.3 s", []edit{{
		"targets/raft/node.go", `case req\.isRead\(\) && n\.bugs\.longLease`,
		`case req.isRead() && time.Since(time.Unix(0, n.confirmed.Load())) < 1300*time.Millisecond && n.leader() != n.Node &&
			hraft.Mistake("long-lease"):
			return n.state.read(req)
		$0`,
	}}},
}

// mistakeVariable switches a mistake on.
const mistakeVariable = "RAFT_MISTAKE"

// asked is added to the library.
const asked = `package raft

import "os"

func Mistake(name string) bool {
	return os.Getenv("` + mistakeVariable + `") == name
}
`

// overlay is what the compiler reads instead of the files of this module, and besides them.
type overlay struct {
	root, temp string
	Replace    map[string]string
}

// write changes a file for the compiler alone.
func (o overlay) write(t *testing.T, file, text string) {
	t.Helper()
	path := filepath.Join(o.temp, strconv.Itoa(len(o.Replace))+filepath.Base(file))
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	o.Replace[filepath.Join(o.root, file)] = path
}

// read returns a file as the compiler sees it.
func (o overlay) read(t *testing.T, file string) string {
	t.Helper()
	path := filepath.Join(o.root, file)
	if other, replaced := o.Replace[path]; replaced {
		path = other
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// plant returns an overlay with all mistakes, each switched off.
func plant(t *testing.T) overlay {
	t.Helper()
	const path = "github.com/hashicorp/raft"
	source, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", path).Output()
	if err != nil {
		t.Fatalf("where is the source of %s? go list: %v", path, err)
	}
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	o := overlay{root: root, temp: t.TempDir(), Replace: map[string]string{}}
	files, err := filepath.Glob(filepath.Join(strings.TrimSpace(string(source)), "*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		name := filepath.Base(file)
		if name == "go.mod" || strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			o.Replace[filepath.Join(root, library, name)] = file
		}
	}
	o.write(t, library+"mistake.go", asked)
	o.write(t, "go.mod", o.read(t, "go.mod")+"\nreplace "+path+" => ./"+library+"\n")
	var edits []edit
	for _, m := range mistakes {
		edits = append(edits, m.edits...)
	}
	for _, e := range edits {
		text, place := o.read(t, e.file), regexp.MustCompile(e.place)
		if !place.MatchString(text) {
			t.Errorf("%s has no place like %q any more: find out where it went, and correct the list of mistakes",
				e.file, e.place)
		}
		o.write(t, e.file, place.ReplaceAllString(text, e.with))
	}
	return o
}

// build compiles capsize with the mistakes.
func (o overlay) build(t *testing.T, program string) {
	t.Helper()
	text, err := json.Marshal(o)
	if err != nil {
		t.Fatal(err)
	}
	list := filepath.Join(o.temp, "overlay.json")
	if err := os.WriteFile(list, text, 0o600); err != nil {
		t.Fatal(err)
	}
	said, err := exec.Command("go", "build", "-overlay", list, "-buildvcs=false", "-o", program, ".").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
}

// TestMistakes checks that the mistakes still fit the library. TestDetection searches for them.
func TestMistakes(t *testing.T) { plant(t) }
