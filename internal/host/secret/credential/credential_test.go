package credential

import (
	"slices"
	"strings"
	"testing"
)

func TestWhichVariablesHoldSecrets(t *testing.T) {
	for want, variables := range map[bool]string{
		true: `DB_PW=hunter SECRET_KEY_BASE=0a1b2c3d PASSWORD_2=1234 PGPASSWORD_SUPERUSER=hunter APIKEY=hunter
			db.passphrase=hunter DB_PASS_PROD=hunter BUNDLE_GEMS__EXAMPLE__COM=a:b
			BACKUP_PASSWORD=/example+backup+secret= DB_PASSWORD=/Zk3/q8Xw TLS_KEY=/k3Zq8Xw`,
		false: `PASSWORD_FILE=db.txt DB_PASSWORD=/run/secrets/db TLS_KEY=./certs/a.key PWD=/shop AUTH=none
			ALLOW_EMPTY_PASSWORD=true PASSWORD_ENCRYPTION=scram-sha-256 TOKEN_TTL=604800 PASSWORD_ROUNDS=4096
			HOST_AUTH_METHOD=trust KEY_PREFIX=shop MONKEY=banana PASSIVE_NODE=backup TOKENIZER=simple`,
	} {
		for variable := range strings.FieldsSeq(variables) {
			if name, value, _ := strings.Cut(variable, "="); InVariable(name, value) != want {
				t.Errorf("%s: want %t", variable, want)
			}
		}
	}
}

// hidden stands for the secret in each form. It is put together here, so that no scanner takes this file for a leak.
var hidden = strings.Repeat("Zq9x", 9)

func TestUsualFormsAreMaskedAndCanBeRestored(t *testing.T) {
	for _, form := range []string{
		"Server=db;User Id=app;Password=#;Encrypt=true",
		"Driver={ODBC Driver 18};Uid=app;Pwd={#;1};Database=shop",
		"host=db user=app password='# 1' sslmode=require",
		"jdbc:postgresql://db/shop?password=#&user=app",
		"jdbc:sqlserver://db;user=app;password=#",
		"jdbc:oracle:thin:app/#@db:1521/shop",
		"app:#@tcp(db:3306)/shop",
		"mongodb+srv://app:#@db/shop",
		"redis://:a@#@cache:6379",
		"cache:6380,password=#,ssl=True",
		"https://#@errors.invalid/1",
		"https://chat.invalid/hooks/#",
		"https://files.invalid/a?sv=2024&sig=#",
		"https://maps.invalid/a?key=#",
		"AccountName=shop;AccountKey=#==;EndpointSuffix=invalid",
		`PlainLoginModule required username="app" password="#";`,
		`POST /login {"user": "app", "password": "#"}`,
		"-Xmx1g -Djavax.net.ssl.keyStorePassword=#",
		"Authorization: Bearer #",
		"X-Api-Key: #",
		"x-vendor-team=#,x-vendor-dataset=checkout-metrics",
		"nats-server --auth #",
		"Cookie: theme=dark; session=#",
		"server --verbose --admin-password # --port 1",
		"DB_PW=# ./migrate",
		"mysqladmin -uroot -p# ping",
		"redis-cli -h db -a # ping",
		"curl -s -u app:# http://api/",
		"port 6379\nrequirepass #",
		"login: app:#/shop",
		"ghp" + "_#",
	} {
		text := strings.ReplaceAll(form, "#", hidden)
		m := Mask{}
		masked := m.Text(text)
		if strings.Contains(masked, "Zq9x") || m.Unmask(masked) != text || m.Text(masked) != masked {
			t.Errorf("%s became %s", form, masked)
		}
	}
}

func TestHarmlessTextsStayReadable(t *testing.T) {
	for _, text := range []string{
		"postgres://application@db:5432/shop?sslmode=disable",
		"postgres://postgres:postgres@db/shop",
		"http://auth:8080/hooks/orders-created",
		"etcd --initial-cluster-token etcd-cluster-1 --name n1",
		"initdb --auth=scram-sha-256 --password-file /run/secrets/db",
		"psql --no-password --host database",
		"server --password {env:DB_PASSWORD} --token $TOKEN",
		`server --password "a$(cat /etc/hostname)"`,
		"GET /kv?key={key}&token={login:$.token}",
		"PUT /locks/a?fencing_token=12345",
		"Authorization: Bearer {env:TOKEN}",
		"proxy_pass http://api:8080;",
		"python@sha256:" + strings.Repeat("0a1b", 16),
		"SELECT id FROM users WHERE password IS NULL",
	} {
		if masked := (Mask{}).Text(text); masked != text {
			t.Errorf("%s became %s", text, masked)
		}
	}
}

func TestDifferentSecretsGetDifferentNames(t *testing.T) {
	m := Mask{}
	got := append(m.Words([]string{"server", "--password", "two words", "--peer", "db://a:other-one@b"}),
		m.Variable("DSN=password=two;user=a"), m.Variable("URL=db://a:hunter2@b"), m.Variable("API_KEY=a b;c"))
	want := []string{
		"server", "--password", "{env:PASSWORD}", "--peer", "db://a:{env:PASSWORD_2}@b",
		"DSN=password=two;user=a", "URL=db://a:{env:URL_PASSWORD}@b", "API_KEY={env:API_KEY}",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}
