package wiretap

import (
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/internal/host/secret"
)

// SentHTTP notes a request whose body can be read again.
func (t *Tape) SentHTTP(r *http.Request) {
	if !t.IsOn() {
		return
	}
	var body []byte
	if r.GetBody != nil {
		if again, err := r.GetBody(); err == nil {
			body, _ = io.ReadAll(io.LimitReader(again, MaxText)) // it is in memory
		}
	}
	t.Sent("%s %s HTTP/1.1\nHost: %s\n%s\n%s", r.Method, r.URL.RequestURI(), r.Host, headerText(r.Header), body)
}

// ReceivedHTTP notes a response with its body.
func (t *Tape) ReceivedHTTP(r *http.Response, body []byte) {
	if t.IsOn() {
		t.Received("%s %s\n%s\n%s", r.Proto, r.Status, headerText(r.Header), body[:min(len(body), MaxText)])
	}
}

// headerText hides credentials by their names, because no redactor knows a signature or a cookie that was never used.
func headerText(header http.Header) string {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(header)) {
		value := "{redacted}"
		if !isCredential(name) {
			value = strings.Join(header[name], ", ")
		}
		text.WriteString(name + ": " + value + "\n")
	}
	return text.String()
}

// credentials caches secret.IsCredentialName, which would take longer for a response than receiving it.
var credentials sync.Map

func isCredential(name string) bool {
	known, ok := credentials.Load(name)
	if !ok {
		known, _ = credentials.LoadOrStore(name, secret.IsCredentialName(name))
	}
	return known.(bool)
}
