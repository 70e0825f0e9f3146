package template

import (
	"strings"
	"testing"
)

func TestWhichValuesOfAResponseAreCredentials(t *testing.T) {
	response := HTTPResponse(200, []byte(`{"v": "V", "id": "I", "token": "T", "author": "A", "header": "Bearer H", "padded": "cA==",
		"cookie": "sid=C; Path=/", "link": "/files/1?page=2&access_token=L%2B", "session": {"name": "N"}}`))
	for request, want := range map[string]string{
		`GET /a -H 'Authorization: Bearer {previous:.v}'`:     "V",
		`GET /a -H 'Authorization: {previous:.header}'`:       "H",
		`GET /a -H 'Authorization: {previous:.padded}'`:       "cA==",
		`GET /a -H 'Cookie: {previous:.cookie}'`:              "C",
		`GET /a -H 'X-Session-Id: {previous:.id}'`:            "I",
		`GET /a -H 'X-Badge: {previous:.v}'`:                  "V",
		`GET /a?n={previous:.id}&apiKey={previous:.v}`:        "V",
		`POST /a user[password]={previous:.v}`:                "V",
		`POST /a {"client_secret": "x {previous:.v}"}`:        "V",
		`POST /a {"jwt": {previous:.v}, "n": {previous:.id}}`: "V",
		`GET /reset/{previous:.token}`:                        "T",
		`GET {previous:.link}`:                                "L+",

		`GET /orders/{previous:.id}`:                     "",
		`GET /sessions/{previous:.v}`:                    "",
		`GET /a?token=1&author={previous:.author}`:       "",
		`POST /a {"token": "1", "key": "{previous:.v}"}`: "",
		`GET /users/{previous:.session.name}`:            "",
		`GET /a -H 'X-Order: {previous:.id}'`:            "",
		`PUT /a -H 'If-Match: {previous:.v}'`:            "",
		`PUT /a -H 'Idempotency-Key: {previous:.v}'`:     "",
	} {
		parsed, err := Parse("call", request, HTTP, []string{FromPrevious})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, r := range parsed.References() {
			got = append(got, r.CredentialsIn(response, nil)...)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", request, got, want)
		}
	}
}
