package clients

import (
	"context"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/internal/clients/template"
)

// redirectForm is a redirect without what varies between keys, operations and leaders. One server may use a status in several senses: a
// follower names its leader, the leader shows what it has written, and either sends a client without a session to /login.
type redirectForm struct {
	status      int
	destination destination
	location    string // the pattern of the path and the query
}

// destination is where a redirect points, seen from the node that has sent it.
type destination int

const (
	outside destination = iota // the cluster, or there is no Location
	sameNode
	otherNode
)

// formOf returns the form of a redirect. The location is nil if the response has none.
func (w *web) formOf(r *response, location *url.URL) redirectForm {
	form := redirectForm{status: r.status}
	if location == nil {
		return form
	}
	form.location = patternOf(location, r.request.URL)

	cluster := w.server.Cluster()
	switch {
	case !w.isInCluster(location):
	case cluster.NameOf(location.Host) == cluster.NameOf(r.request.URL.Host):
		form.destination = sameNode
	default:
		form.destination = otherNode
	}
	return form
}

// variable matches the words of a URL that may be keys, values or IDs.
var variable = regexp.MustCompile(`[\w-]*(\d|` + ReservedKey + `)[\w-]*`)

// patternOf returns what a location adds to the path and the query of its request.
func patternOf(location, request *url.URL) string {
	path := location.Path
	if request.Path != "/" {
		path = strings.Replace(path, request.Path, "{path}", 1)
	}
	added := location.Query()
	for name := range request.Query() {
		added.Del(name)
	}
	return variable.ReplaceAllString(path+"?"+added.Encode(), "*")
}

// meaningOf returns what a redirect says about its request. Only 307 and 308 ask for the same request again. Servers also send the other
// statuses after a write, because clients continue with GET (RFC 9110, 15.4), so those mean what [Clients.TestRedirects] has found.
func (w *web) meaningOf(ctx context.Context, form redirectForm, how intent) (template.Redirect, error) {
	if form.status == http.StatusTemporaryRedirect || form.status == http.StatusPermanentRedirect {
		return template.SendAgain, nil
	}

	// Even a read notes the form, because a sharded server may happen to own every key that the contract check writes.
	meaning, isTested := w.state.redirects.note(form)
	trial := trialIn(ctx)
	if how == hasEffect && ctx.Value(withoutEffectKey{}) != nil {
		how = repeatable
	}
	switch {
	case how.onlyReads(), how == repeatable && form.status != http.StatusSeeOther:
		return template.SendAgain, nil
	case trial != nil && !isTested:
		return trial.decide(form)
	}
	return meaning, nil
}

type withoutEffectKey struct{}

// withoutEffect marks a call that changes nothing although it looks like a write, such as a dequeue from a queue that nobody uses.
func withoutEffect(ctx context.Context) context.Context {
	return context.WithValue(ctx, withoutEffectKey{}, true)
}

// redirectTable holds the meanings of a cluster's redirects. The zero value is empty.
type redirectTable struct {
	mu       sync.Mutex
	untested map[redirectForm]bool
	meanings map[redirectForm]template.Redirect
	rounds   int // of trials so far
}

// note returns the meaning of a form, and remembers that it needs a test if it has had none.
func (t *redirectTable) note(form redirectForm) (meaning template.Redirect, isTested bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if meaning, isTested = t.meanings[form]; isTested {
		return meaning, true
	}
	if t.untested == nil {
		t.untested = map[redirectForm]bool{}
	}
	t.untested[form] = true
	return template.Ambiguous, false
}

// learn records the result of a trial. A form stays ambiguous if two trials disagree.
func (t *redirectTable) learn(form redirectForm, meaning template.Redirect) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if earlier, isTested := t.meanings[form]; isTested && earlier != meaning {
		meaning = template.Ambiguous
	}
	if t.meanings == nil {
		t.meanings = map[redirectForm]template.Redirect{}
	}
	t.meanings[form] = meaning
	delete(t.untested, form)
}

// nextRound returns a new number for a round of trials, unless no form needs one.
func (t *redirectTable) nextRound() (round int, isNeeded bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.rounds++
	return t.rounds, len(t.untested) > 0
}
