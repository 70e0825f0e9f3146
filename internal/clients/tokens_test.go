package clients

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/internal/host/secret"
)

func TestATokenFromAResponseIsRedacted(t *testing.T) {
	for _, request := range []string{
		"GET /o/{previous:.id} -H 'Authorization: Bearer {previous:.t}'",
		"GET /o/{previous:.id}?api_key={previous:.t}",
		"POST /o/{previous:.id} -H 'X-Api-Key: {previous:.t}' -H 'Idempotency-Key: {value}'",
	} {
		bubble(t, request, func(t *testing.T) {
			token, id := rand.Text()+"+/=", rand.Text()
			padding := strings.Repeat(" ", longestQuote-len(`{"t": "`)-5) // so that a quote would end within the token
			handler := func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/login" {
					fmt.Fprintf(w, `{%s"t": %q, "id": %q}`, padding, token, id)
				} else {
					http.Error(w, r.URL.String()+" "+r.Header.Get("Authorization")+r.Header.Get("X-Api-Key"), http.StatusInternalServerError)
				}
			}
			c := startApplication(t, fmt.Sprintf("calls:\n  it: %q", "POST /login\n"+request), handler)

			trial := c.client(0).try(t.Context(), "it", 5*time.Second)
			shown := fmt.Sprint(trial.Err, trial.Exchanges, trial.Last)
			if strings.Contains(shown, token[:5]) || !strings.Contains(fmt.Sprint(trial.Err), "{previous:.t}") || !strings.Contains(shown, id) {
				t.Errorf("got %s", shown)
			}
			if got := secret.New().RedactLog(id + " " + token + "\n"); got != id+" {previous:.t}\n" {
				t.Errorf("a log would have %s", got)
			}
		})
	}
}
