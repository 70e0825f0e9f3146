package browse

import (
	"crypto/rand"
	"crypto/subtle"
	"net/http"
	"sync/atomic"
)

// Access admits only the user who has started a server, although every local user can connect to its port. That user
// opens an address with a token, which the browser then keeps as a cookie.
type Access struct {
	pages  http.Handler
	token  string
	cookie string // its name; browsers do not keep the cookies of different ports apart
	// ticket is a token that works once. It is for the command line of a browser, which other users can read.
	ticket atomic.Pointer[string]
}

const tokenParameter = "token"

// NewAccess guards some pages.
func NewAccess(pages http.Handler) *Access {
	return &Access{pages: pages, token: rand.Text(), cookie: "capsize-" + rand.Text()[:8]}
}

// Path returns the path that admits a user, any number of times.
func (a *Access) Path() string { return "/?" + tokenParameter + "=" + a.token }

// PathForOnce returns a path that admits only its first visitor.
func (a *Access) PathForOnce() string {
	ticket := rand.Text()
	a.ticket.Store(&ticket)
	return "/?" + tokenParameter + "=" + ticket
}

func (a *Access) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if a.admits(r.URL.Query().Get(tokenParameter)) {
		// A report is sandboxed, so its links count as those of another site, to which a strict cookie is not sent.
		http.SetCookie(w, &http.Cookie{
			Name: a.cookie, Value: a.token, Path: "/", HttpOnly: true, SameSite: http.SameSiteLaxMode,
		})
		http.Redirect(w, r, "/", http.StatusSeeOther)
		return
	}
	if cookie, err := r.Cookie(a.cookie); err != nil || !isEqual(cookie.Value, a.token) {
		http.Error(w, "open the address that capsize serve has printed, including its token", http.StatusForbidden)
		return
	}
	a.pages.ServeHTTP(w, r)
}

func (a *Access) admits(token string) bool {
	ticket := a.ticket.Load()
	return isEqual(token, a.token) || ticket != nil && isEqual(token, *ticket) && a.ticket.CompareAndSwap(ticket, nil)
}

func isEqual(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }
