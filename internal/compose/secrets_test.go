package compose

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/host/secret"
)

func TestASecretIsRedactedWhereverItWasSubstituted(t *testing.T) {
	inRepository(t, tree{
		"compose.yaml": `
include: [sub/compose.yaml]
services:
  db:
    extends: {file: base.yaml, service: base}
    build: {context: ., args: [TOKEN_0]}
    command: server $TOKEN_1 ${NO_SUCH_TOKEN:-hidden-default} amqp://me:hidden-url@db $PLAIN_MODE $PWD
    environment: {DSN: "password=$TOKEN_2", INDIRECT: $INDIRECT, TLS_KEY: /server.key}
    env_file: db.env
    healthcheck: {test: check $TOKEN_3}
    configs: [inline, copied]
    volumes: [./db.env:/server.key]
configs: {inline: {content: requirepass $TOKEN_4}, copied: {environment: TOKEN_5}}
`,
		".env":             numbered(9, "TOKEN_#=hidden-#\n") + "INDIRECT=a:$TOKEN_6\nPLAIN_MODE=everysec\nUNUSED_TOKEN=unused",
		"db.env":           "OTHER=a:$TOKEN_7",
		"base.yaml":        "services: {base: {entrypoint: start $TOKEN_8}}",
		"sub/compose.yaml": "services: {job: {image: a, command: $ARGUMENTS}}",
		"sub/.env":         "TOKEN_9=hidden-9\nARGUMENTS=--token=$TOKEN_9",
	})
	load(t, Options{})

	ordinary := " everysec /server.key unused " + absolute(".")
	got := secret.New().Redact(numbered(10, "hidden-# ") + "hidden-default hidden-url" + ordinary)
	if want := numbered(10, "{env:TOKEN_#} ") + "{env:NO_SUCH_TOKEN} {password}" + ordinary; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestAnErrorQuotesNoSecret(t *testing.T) {
	for want, files := range map[string]tree{
		`policy "{env:A_PW}"`: {"compose.yaml": oneService + "    restart: $A_PW", ".env": "A_PW=private-a"},
		"{env:B_PW}":          {"compose.yaml": oneService + "    ports: [$B_PW]", ".env": "B_PW=private-b"},
		".env: line 2: the value has no closing quote": {"compose.yaml": oneService, ".env": "\nPW='private-c"},
		".env: line 1: expected NAME=VALUE":            {"compose.yaml": oneService, ".env": "PW!=private-d"},
		`.env: line 2: a value has an invalid "${"`:    {"compose.yaml": oneService, ".env": "\nPW=private-e${"},
	} {
		if err := expectRefusal(t, files, want); strings.Contains(err.Error(), "private-") {
			t.Errorf("the secret is in %v", err)
		}
	}
}
