package template

import (
	"regexp"
	"slices"

	"github.com/capsize-dev/capsize/internal/host/secret"
)

// This file declares which headers make a write idempotent. It lists the names that do, because resending any other write would blame the
// server for a duplicate that capsize has caused, and because a header that identifies the caller can have any name.

// IdempotencyValue is the entry of [Values] that identifies a single write, whereas "value" is the same in all requests of a call.
const IdempotencyValue = "idempotency"

var (
	// deduplicationName matches a name that says what its header is for, in the form that [secret.WordsOf] returns.
	deduplicationName = regexp.MustCompile(`idempot|\bidem\b|de ?dup|duplicat|repeatab|\bonce\b|amzn client token`)
	// messageIDName matches in the same way the ID of a single request.
	messageIDName = regexp.MustCompile(`\b(request|req|message|msg|operation|op|call|command|event|transaction|txn?|write|mutation|` +
		`invocation|delivery|webhook|ce|job|task|order|payment|retry|replay|unique) ?(id|uuid|guid|key|token)$|\b(nonce|delivery)$`)
	// authenticationName matches the exceptions, such as X-Auth-Request-Token.
	authenticationName = regexp.MustCompile(`auth|session|[cx]srf`)
)

func isIdempotencyKey(name string) bool {
	words := secret.WordsOf(name)
	return deduplicationName.MatchString(words) || messageIDName.MatchString(words) && !authenticationName.MatchString(words)
}

// IdempotencyKeys returns the names of the headers that have {value} and by which a server recognizes a request that it has seen before.
func (headers Headers) IdempotencyKeys() []string {
	return headers.namesOf(func(h header) bool { return h.isIdempotencyKey })
}

// PossibleIdempotencyKeys returns the names of the other headers with {value}, except those that clearly identify the caller.
func (headers Headers) PossibleIdempotencyKeys() []string {
	return headers.namesOf(func(h header) bool {
		identifiesCaller := secret.IsCredentialName(h.name) || callerName.MatchString(secret.WordsOf(h.name))
		return h.uses("value") && !h.isIdempotencyKey && !identifiesCaller
	})
}

var callerName = regexp.MustCompile(`user|tenant|account|customer|login|forwarded`)

// UsesCallValue reports whether any header has {value} without being an idempotency key.
func (headers Headers) UsesCallValue() bool {
	return slices.ContainsFunc(headers, func(h header) bool { return h.uses("value") && !h.isIdempotencyKey })
}

func (headers Headers) namesOf(matches func(header) bool) (names []string) {
	for _, h := range headers {
		if matches(h) {
			names = append(names, h.name)
		}
	}
	return names
}
