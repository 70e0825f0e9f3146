package clients

import (
	"net/http"
	"path"
	"slices"
	"strings"
	"time"
)

// jar holds cookies, and is never changed in place. All nodes count as one secure site, as they would behind a load balancer on localhost,
// so Domain and Secure are ignored. A deleted cookie stays in the jar, to hide a cookie of "formed" with the same name.
type jar []*http.Cookie

// cookiesOf returns the cookies that a response sets. Only the server decides when they expire, because its clock may be skewed.
func cookiesOf(r *response) (set jar) {
	for _, line := range r.header.Values("Set-Cookie") {
		c := parseCookie(line)
		if c == nil {
			continue
		}
		if !strings.HasPrefix(c.Path, "/") {
			c.Path = path.Dir(r.request.URL.Path)
		}
		now, err := http.ParseTime(r.header.Get("Date"))
		if err != nil {
			now = time.Now()
		}
		if c.MaxAge == 0 && !c.Expires.IsZero() && !c.Expires.After(now) {
			c.MaxAge = -1
		}
		set = append(set, c)
	}
	return set
}

// parseCookie takes the name and the value verbatim, as a browser does. Go's parser rejects names such as koa:sess, and values with JSON.
// It returns nil if there is neither.
func parseCookie(line string) *http.Cookie {
	pair, attributes, _ := strings.Cut(line, ";")
	c, err := http.ParseSetCookie("name=value;" + attributes)
	if err != nil || strings.Trim(pair, " \t=") == "" {
		return nil
	}
	name, value, hasName := strings.Cut(pair, "=")
	if !hasName {
		name, value = "", pair
	}
	c.Name = strings.TrimSpace(name)
	c.Value = strings.TrimSpace(value)
	return c
}

// with returns the jar after some cookies have been set.
func (j jar) with(set jar) jar {
	for _, c := range set {
		isReplaced := func(old *http.Cookie) bool { return old.Name == c.Name && old.Path == c.Path }
		j = append(slices.DeleteFunc(slices.Clone(j), isReplaced), c)
	}
	return j
}

// addTo adds the cookies for a request's path, except those that the plan's own Cookie header has.
func (j jar) addTo(request *http.Request) {
	longestFirst := func(a, b *http.Cookie) int { return len(b.Path) - len(a.Path) }
	own := strings.Join(request.Header.Values("Cookie"), "; ")
	header := own
	for _, c := range slices.SortedStableFunc(slices.Values(j), longestFirst) {
		isInScope := strings.HasPrefix(request.URL.Path+"/", strings.TrimSuffix(c.Path, "/")+"/")
		if isInScope && c.MaxAge >= 0 && !hasCookie(header, c.Name) {
			header = strings.TrimPrefix(header+"; "+strings.TrimPrefix(c.Name+"="+c.Value, "="), "; ")
		}
	}
	if header != own {
		request.Header.Set("Cookie", header)
	}
}

func hasCookie(header, name string) bool {
	return slices.ContainsFunc(strings.Split(header, ";"), func(pair string) bool { return strings.HasPrefix(strings.TrimSpace(pair), name+"=") })
}

// isSecret tells a session from a setting such as lang=en_US, whose value also stands for other things.
func isSecret(c *http.Cookie) bool {
	const minLength = 12
	return len(c.Value) >= minLength
}

// secretOf returns the value of a cookie without the quotes that a server may put around it.
func secretOf(c *http.Cookie) string { return strings.Trim(c.Value, `"`) }

func placeholderOf(c *http.Cookie) string { return "{cookie:" + c.Name + "}" }
