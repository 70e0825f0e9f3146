package compose

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/host/secret"
)

func TestWhichVariablesHoldSecrets(t *testing.T) {
	for want, variables := range map[bool]string{
		true: `DB_PW=hunter SECRET_KEY_BASE=0a1b2c3d PASSWORD_2=1234 PGPASSWORD_SUPERUSER=hunter APIKEY=hunter db.passphrase=hunter
			DB_PASS_PROD=hunter BACKUP_PASSWORD=/example+backup+secret= DB_PASSWORD=/Zk3/q8Xw TLS_KEY=/k3Zq8Xw`,
		false: `PASSWORD_FILE=db.txt DB_PASSWORD=/run/secrets/db TLS_KEY=./certs/a.key PWD=/shop ALLOW_EMPTY_PASSWORD=true AUTH=none
			PASSWORD_ENCRYPTION=scram-sha-256 TOKEN_TTL=604800 PASSWORD_ROUNDS=4096 HOST_AUTH_METHOD=trust KEY_PREFIX=shop MONKEY=banana
			PASSIVE_NODE=backup TOKENIZER=simple`,
	} {
		for variable := range strings.FieldsSeq(variables) {
			if name, value, _ := strings.Cut(variable, "="); holdsSecret(name, value) != want {
				t.Errorf("%s: want %t", variable, want)
			}
		}
	}
}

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
