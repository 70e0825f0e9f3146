package template

import "net/http"

// Visit is what a browser would know about a chain of redirects, beside its last response.
type Visit struct {
	From, To     string         // the paths of the first request and of the last location
	Cookies      []*http.Cookie // that the responses have set
	AfterEffect  bool           // the last request only fetched the page that follows a write
	AsksForLogin bool           // it has led to the login page
}

// WithHeader returns the response with its HTTP headers.
func (r Response) WithHeader(header http.Header) Response {
	r.header = header
	return r
}

// AsSuccess returns a redirect as a successful response.
func (r Response) AsSuccess() Response {
	r.isError = false
	return r
}

// Redirect is what a response with a 3xx status says about the effect of its request.
type Redirect int

// The meanings of a redirect. The zero value is for any other response.
const (
	Ambiguous   Redirect = iota + 1 // the request may have taken effect
	SendAgain                       // it had no effect, and belongs at the Location
	AfterEffect                     // it has taken effect, and the Location only shows the result
)

// WithRedirect returns the response with the meaning of its status.
func (r Response) WithRedirect(meaning Redirect) Response {
	r.redirect = meaning
	return r
}

// Explain adds to the error of a redirect why its outcome is indeterminate.
func (meaning Redirect) Explain(err error) error {
	switch meaning {
	case Ambiguous:
		return unclear{err, "no test has shown whether the write takes effect before this redirect; 307 says that it does not"}
	case AfterEffect:
		return unclear{err, "a redirect does not show the result of this operation"}
	default:
		return err
	}
}
