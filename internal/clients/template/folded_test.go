package template

import "testing"

func TestRequestsThatYAMLHasJoinedAreRefused(t *testing.T) {
	for source, second := range map[string]string{
		`POST /o/{value} until GET /o/{value}`:                       "until GET /o/{value}",
		`POST /o {"n": {value}} until GET /o/{previous:.id} -> /ok/`: "until GET /o/{previous:.id}",
		`POST /o {"a": "valid until GET /x"} until GET /y`:           "until GET /y",
		`POST /o it's new until GET /y -H 'A: b'`:                    "until GET /y",
		`POST /o -H 'A: b' until GET {previous:header.Location}`:     "until GET {previous:header.Location}",
		`POST /o -> .id until GET /y`:                                "until GET /y",
		`POST /o -> /"new/ until GET /y -> /"done/`:                  "until GET /y",
		`GET /o?a=1 until GET /y`:                                    "until GET /y",
		`until GET /o until GET /y`:                                  "until GET /y",
		"POST /a\nPOST /b until GET /y\n":                            "until GET /y",
		`GRPC /a.B/Set {} until GRPC /a.B/Get {}`:                    "until GRPC /a.B/Get",
		`POST /login GET /account -> /Hello/`:                        "GET /account",
		`GET /form POST /form a=1`:                                   "POST /form",
		`POST /login user=ann&n={value} GET /a GET /b`:               "GET /a",
		`POST /a {"n": {value}} -H 'A: b c' DELETE /a`:               "DELETE /a",
		`PUT /a {value} POST /commit`:                                "POST /commit",
		`POST /a some text GET /a/{previous:.id}`:                    "GET /a/{previous:.id}",
	} {
		_, err := ParseCalls([]string{"order=" + source}, HTTP, nil)
		wantRefusal(t, source, err, `a second request, "`+second+`"`)
		wantRefusal(t, source, err, `write "order: |"`)
	}

	for _, formed := range []string{`POST /login until GET :81/ready`, `each POST /a each POST /b`, `POST /a {} each until GET /b`} {
		_, err := ParseSetup(formed)
		wantRefusal(t, formed, err, `write "formed: |"`)
	}
}

func TestARequestMayMentionAnother(t *testing.T) {
	for _, source := range []string{
		`POST /o {"note": "valid until GET /x", "quoted": "\" until GET /y"}`,
		`POST /o wait until tomorrow`,
		`POST /o INSERT INTO notes VALUES ('valid until GET /x')`,
		`POST /o -H 'X-Note: valid until GET /x'`,
		`POST /logs the client sent GET /index.html`,
		`POST /logs GET /index.html 200`,
		`POST /logs POST /form HTTP/1.1`,
		`GET /search?q=how to GET /x`,
		`GET /log -> /waited until GET /x/`,
		`GET /log -> / GET /x/`,
		"GET /a\nuntil GET /b/{previous:/saw GET .(.+)/}",
		"POST /o\nuntil GET /o",
	} {
		if _, err := ParseCalls([]string{"order=" + source}, HTTP, nil); err != nil {
			t.Errorf("%s: %v", source, err)
		}
	}
	if _, err := ParseSetup("each until GET /a\neach POST /b"); err != nil {
		t.Error(err)
	}
}
