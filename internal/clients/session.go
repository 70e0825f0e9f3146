package clients

import (
	"context"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// This file applies the tokens and cookies that "formed" has obtained, and renews them. Many servers forget those when they restart, and
// would then seem never to recover.

// loginInterval keeps a request that is always forbidden from causing a login each time.
const loginInterval = time.Second

// loginState is the state of the credentials for a node, or for a key with a login of its own. clusterState.mu guards it.
type loginState struct {
	generation int // how often they were renewed
	isDenied   bool
	renewal    chan struct{} // closed when the current renewal ends; nil if there is none
	lastLogin  time.Time     // when the latest renewal ended
}

// credentials identifies what a request was sent with.
type credentials struct {
	session    *loginState
	generation int
}

func (r *requester) credentialsFor(n *nodes.Node) credentials {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.key != nil && r.key.session != nil {
		return credentials{r.key.session, r.key.session.generation}
	}
	if r.sessions[n] == nil {
		r.sessions[n] = new(loginState)
	}
	return credentials{r.sessions[n], r.sessions[n].generation}
}

// setupFor returns the results of "formed" that a request to a node may use, with the most specific ones last.
func (r *requester) setupFor(n *nodes.Node) (general, ofKey setupResults) {
	general = r.draft
	if !r.isLoggingIn || r.key != nil {
		general = r.resultsFor(n)
	}
	if r.key == nil {
		return general, nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return general, r.key.results
}

// headerFor returns the user's headers for the current request to a node.
func (r *requester) headerFor(n *nodes.Node) http.Header {
	values := template.Values{}
	if r.headers.Uses("key") || len(r.sending.headers) > 0 {
		maps.Copy(values, r.sending.values)
	}
	values["value"] = r.callValue
	values[template.IdempotencyValue] = r.idempotencyKey
	var own http.Header
	if len(r.sending.headers) > 0 {
		own = r.sending.headers.Fill(values)
	}

	general, ofKey := r.setupFor(n)
	for _, reference := range r.headers.References() {
		values[reference.Name], _ = reference.In(slices.Concat(ofKey, general).responses(), nil) // without a value, the header is left out
	}
	r.sending.filled = r.headers.Fill(values)
	maps.Copy(r.sending.filled, own)
	return r.sending.filled
}

func (r *requester) cookiesFor(n *nodes.Node) jar {
	if r.isVisitor {
		return r.cookies
	}
	return slices.Concat(r.setupFor(n)).cookies().with(r.cookies)
}

// precedesLogin matches the paths that lead to the login page when they succeed.
var precedesLogin = regexp.MustCompile(`(?i)(log|sign)[-_]?(out|off|up)|regist`)

// isSentToLogin reports whether a redirected request has led to the login page for lack of a session.
func (r *requester) isSentToLogin(n *nodes.Node, t *template.Template, response template.Response, isFollowed bool) bool {
	visit := response.Visit
	results := slices.Concat(r.setupFor(n))
	hasSession := len(results.cookies()) > 0
	switch {
	case !hasSession && !r.IsApplication: // the contract check tests a datastore's redirects
		return false
	case t.LogsIn():
	case r.expectsLogin, template.IsLoginPath(visit.From), precedesLogin.MatchString(visit.From):
		return false
	case !hasSession && (t.HasPick() || t.IsSafe() && visit.From == "/"):
		return false
	}
	return template.IsLoginPath(visit.To) || visit.To == results.loginPage() && (!isFollowed || response.HasPasswordField())
}

// noteDenial remembers that credentials were refused, unless they have been renewed since.
func (r *requester) noteDenial(used credentials) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if used.generation == used.session.generation {
		used.session.isDenied = true
	}
}

// renewLogin logs in again if the credentials for a node have been refused. Only one client does, because logins are slow and limited.
func (r *requester) renewLogin(ctx context.Context, n *nodes.Node) error {
	s := r.credentialsFor(n).session
	r.mu.Lock()
	ongoing := s.renewal
	isDue := ongoing == nil && s.isDenied && time.Since(s.lastLogin) >= loginInterval
	if isDue {
		s.renewal = make(chan struct{})
	}
	r.mu.Unlock()

	if ongoing != nil {
		select {
		case <-ongoing:
		case <-ctx.Done():
		}
		return ctx.Err()
	}
	if !isDue {
		return nil
	}
	err := r.logInAgain(wiretap.Without(ctx), n)

	// After a failure, the old credentials get another chance: they may be valid, and a registration cannot be repeated.
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		s.generation++
	}
	s.isDenied = false
	s.lastLogin = time.Now()
	close(s.renewal)
	s.renewal = nil
	return err
}

// logInAgain repeats the requests of "formed" that have obtained credentials. It starts without the old ones, because some servers refuse
// even a login that has them.
func (r *requester) logInAgain(ctx context.Context, n *nodes.Node) error {
	again := r.newDirectRequester(n)
	again.isLoggingIn = true
	again.expectsLogin = true
	defer func() { _ = again.Close() }()

	general, ofKey := r.setupFor(n)
	earlier, renewed := general.inOrder(), &again.draft
	if r.key != nil && r.key.session != nil {
		again.key = &keySetup{name: r.key.name}
		earlier, renewed = ofKey, &again.key.results
	}

	login := earlier.login()
	for i, result := range earlier {
		// A page has the token for the session's forms.
		isForm := result.request.IsSafe() && (i < login || result.IsPage() || len(result.Visit.Cookies) > 0)
		if i == login || isForm || again.key == nil && result.supplies(r.headers.References()) {
			fresh, err := again.sendSetup(ctx, result.setupStep)
			if err != nil {
				return err
			}
			if !fresh.SaysExists() {
				result = fresh
			}
		} else if login >= 0 {
			result.Visit.Cookies = nil
		}
		result.node = n
		*renewed = append(*renewed, result)
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	if again.key != nil {
		r.key.results = *renewed
	} else {
		r.results = append(slices.DeleteFunc(r.results, func(old setupResult) bool { return old.node == n }), *renewed...)
	}
	return nil
}

// login returns the index of the request that has started the session, or -1. Many servers set a cookie in every response, but a request
// that creates data must not be repeated.
func (all setupResults) login() int {
	for i, result := range slices.Backward(all) {
		if result.request.LogsIn() {
			return i
		}
	}
	first := slices.IndexFunc(all, func(r setupResult) bool { return len(r.Visit.Cookies) > 0 })
	if first < 0 || all[first].request.Scope == template.EachKey {
		return -1
	}
	return max(first, slices.IndexFunc(all, func(r setupResult) bool { return r.request.SendsPassword() }))
}

// loginPage returns the path of the form that the setup has fetched, or "" if there is none, or if the login leads back to it.
func (all setupResults) loginPage() string {
	login := all.login()
	for _, result := range slices.Backward(all[:max(login, 0)]) {
		if result.request.IsSafe() && result.Visit.To != all[login].Visit.To && result.HasPasswordField() {
			return result.Visit.To
		}
	}
	return ""
}
