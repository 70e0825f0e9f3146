package template

import (
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/responses"
)

func TestTheFormOfAResponseHasNoValues(t *testing.T) {
	for body, want := range map[string]responses.Form{
		`{"id": 7, "done": false, "next": null}`:          "200 object .done .id .next?",
		`{"data": {"visits": null}, "errors": ["down"]}`:  "200 object .data? .data.visits? .errors error",
		`{"data": {"dish": {"id": 1}, "u7": 2}}`:          "200 object .data .data.dish",
		`{"status": "error"}`:                             "200 object .status error",
		`{"errors": 3, "jobs": [{"error": "it failed"}]}`: "200 object .errors .jobs",
		`{"order-17": 1, "a b": 2, "total": 3}`:           "200 object .total",
		`[]`:                                              "200 list?",
		`[1]`:                                             "200 list",
		`<html>Welcome</html>`:                            "200 markup",
		`Error: no database`:                              "200 text error",
		`17`:                                              "200 text",
		``:                                                "200 text?",
	} {
		if got := responses.Form("").Then(HTTPResponse(200, []byte(body)).FormWords()); got != want {
			t.Errorf("%s: got %q, want %q", body, got, want)
		}
	}
}

func TestTheFormOfACallHasEachResponseAndItsFinalPath(t *testing.T) {
	page := HTTPResponse(200, []byte("<p>"))
	page.Visit = Visit{From: "/orders", To: "/orders/17/receipt"}
	form := responses.Form("").Then(HTTPResponse(201, []byte(`{"id": 1, "note": ""}`)).FormWords()).Then(page.FormWords())
	if got, want := form.Describe(), "201 {id, note (empty)}, then 200 /orders/*/receipt markup"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAContrastHasOnlyTheNestedFieldsThatMatter(t *testing.T) {
	formOf := func(body string) responses.Form {
		return responses.Form("").Then(HTTPResponse(200, []byte(body)).FormWords())
	}
	usual := formOf(`{"data": {"id": 1, "dish": {"name": "soup"}}}`)
	for body, want := range map[string][2]string{
		`{"data": {"id": 1, "dish": {}}}`: {"200 {data, data.dish (empty)}", "200 {data, data.dish}"},
		`{"data": {"id": 1}}`:             {"200 {data}", "200 {data, data.dish}"},
		`{"data": null}`:                  {"200 {data (empty)}", "200 {data}"},
	} {
		if changed, earlier := responses.Contrast(formOf(body), usual); [2]string{changed, earlier} != want {
			t.Errorf("%s: got %q instead of %q, want %q", body, changed, earlier, want)
		}
	}
}
