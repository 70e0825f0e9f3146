package placeholder

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestPlaceholders(t *testing.T) {
	t.Setenv("WORD", "{name}")
	p := Values{nodes.Member{Name: "n2", Names: nodes.Names(3)}, "/project"}
	for text, want := range map[string]string{
		"{name} {number} {ip} {data} {here}/a": "n2 2 10.77.0.2 /data /project/a",
		"-f={here}/../a {here}/..b":            "-f=/a /project/..b",
		"{others:{name}:80} {name}":            "n1:80,n3:80 n2",
		"{all:{number}={ip}}":                  "1=10.77.0.1,2=10.77.0.2,3=10.77.0.3",
		"{env:WORD}":                           "{name}",
		`{"id":"{name}"} {id:{number}} {}`:     `{"id":"n2"} {id:2} {}`,
		"${name} ${peer:-{name}}":              "${name} ${peer:-n2}",
	} {
		if got, err := p.Fill(text), Check(text); got != want || err != nil {
			t.Errorf("%s is %s, %v; want %s", text, got, err, want)
		}
	}
	for _, wrong := range []string{"{node}", "{others}", "{other:{name}}", "{all:{host}}", "{env:CAPSIZE_TEST_UNSET}"} {
		if err := Check(wrong); !errors.Is(err, harness.ErrRefused) {
			t.Errorf("%s: %v", wrong, err)
		}
	}
}

func placeholdersOf(node string) Values {
	return Values{Member: nodes.Member{Name: node, Names: nodes.Names(3)}, Here: "/my project/a"}
}

func TestPlaceholdersBecomeArguments(t *testing.T) {
	t.Setenv("WORD", "a b")
	for _, c := range []struct{ line, first, second string }{
		{`db {joiners:-join n1:11000} raft`, `db|raft`, `db|-join|n1:11000|raft`},
		{`db '{joiners:-join n1:11000}' raft`, `db|raft`, `db|-join|n1:11000|raft`},
		{`db {founder:-new}{joiners:-join n1} ''`, `db|-new|`, `db|-join|n1|`},
		{`db {joiners:--replicaof "n1 6379"}`, `db`, `db|--replicaof|n1 6379`},
		{`db {others-spaced:--peer {name}}`, `db|--peer|n2|--peer|n3`, `db|--peer|n1|--peer|n3`},
		{`db {all-spaced:{ip}}`, `db|10.77.0.1|10.77.0.2|10.77.0.3`, `db|10.77.0.1|10.77.0.2|10.77.0.3`},
		{`db --peers={others-spaced:{name}} -j={joiners:n1}`, `db|--peers=n2 n3|-j=`, `db|--peers=n1 n3|-j=n1`},
		{`db {joiners:-j {others:{name}:80} {others-spaced:{number}}}`, `db`, `db|-j|n1:80,n3:80|1|3`},
		{`db '{joiners:{env:WORD} {here}/../b}'`, `db`, `db|a b|/my project/b`},
		{`sh -c '{founder:db -new}{joiners:db -j n1}'`, `sh|-c|db -new`, `sh|-c|db -j n1`},
		{`cd {here}/.. && db {joiners:-j n1} ${joiners:-x}`, `sh|-c|cd /my project && db  ${joiners:-x}`, `sh|-c|cd /my project && db -j n1 ${joiners:-x}`},
	} {
		command, err := plans.ParseCommand(c.line)
		if err := errors.Join(err, Check(strings.Join(command, "\n"))); err != nil {
			t.Errorf("%s: %v", c.line, err)
		}
		for node, want := range map[string]string{"n1": c.first, "n2": c.second} {
			if got := strings.Join(placeholdersOf(node).FillCommand(command), "|"); got != want {
				t.Errorf("%s on %s is %s, want %s", c.line, node, got, want)
			}
		}
	}
}

func TestAPrintedCommandGivesTheSameArguments(t *testing.T) {
	for line, want := range map[string]string{
		`db {joiners:-join n1:11000} raft`:        `db '{joiners:-join n1:11000}' raft`,
		`db {founder:-new a}{joiners:-j {ip}} ''`: `db '{founder:-new a}{joiners:-j {ip}}' ''`,
		`db {others-spaced:--peer {name}} {ip}`:   `db '{others-spaced:--peer {name}}' '{ip}'`,
		// In one word, these would mean something else.
		`db {joiners:--replicaof "n1 6379"}`:   `db '{joiners:--replicaof' 'n1 6379}'`,
		`db -j={joiners:a b}`:                  `db '-j={joiners:a' 'b}'`,
		`db {joiners:a b}c`:                    `db '{joiners:a' 'b}c'`,
		`db -j={joiners:a {all-spaced:b c} d}`: `db '-j={joiners:a' '{all-spaced:b' 'c}' 'd}'`,
		`sh -c {joiners:a b}`:                  `sh -c '{joiners:a' 'b}'`,
		`db {all:a b}`:                         `db '{all:a' 'b}'`,
	} {
		command, _ := plans.ParseCommand(line)
		pasted, err := plans.ParseCommand(command.String())
		if command.String() != want || err != nil {
			t.Errorf("%s is printed as %s, want %s (%v)", line, command, want, err)
		}
		for _, node := range []Values{placeholdersOf("n1"), placeholdersOf("n2")} {
			if got, want := node.FillCommand(pasted), node.FillCommand(command); !slices.Equal(got, want) {
				t.Errorf("%s gives %q on %s, but %q when it is pasted", line, want, node.Name, got)
			}
		}
	}
}
