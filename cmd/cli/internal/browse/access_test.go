package browse

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestOnlyTheUserWithTheTokenIsServed(t *testing.T) {
	s := newSite(t)
	access := NewAccess(s.results)
	get := func(path string, cookies ...*http.Cookie) *http.Response {
		request := httptest.NewRequestWithContext(t.Context(), "GET", "http://localhost"+path, nil)
		for _, cookie := range cookies {
			request.AddCookie(cookie)
		}
		w := httptest.NewRecorder()
		access.ServeHTTP(w, request)
		return w.Result()
	}

	once := access.PathForOnce()
	for _, path := range []string{access.Path(), access.Path(), once} {
		if got := get("/files/README", get(path).Cookies()...).StatusCode; got != http.StatusOK {
			t.Errorf("after %s, a file has the status %d", path, got)
		}
	}
	guessed := &http.Cookie{Name: access.cookie, Value: "guess"}
	for _, path := range []string{"/", "/files/README", "/?token=", "/?token=guess", once} {
		if got := get(path, guessed); got.StatusCode != http.StatusForbidden || len(got.Cookies()) > 0 {
			t.Errorf("%s has the status %d and the cookies %v", path, got.StatusCode, got.Cookies())
		}
	}
}
