package template

import (
	"strings"
	"testing"
)

func TestWhichHeadersAreIdempotencyKeys(t *testing.T) {
	const keys = `Idempotency-Key x-idempotency-token IdempotencyKey X-Request-Id X-Request-ID requestid PayPal-Request-Id X-Client-Request-Id
		Repeatability-Request-ID X-Dedup-Key X-Deduplication-Id Message-Id Nats-Msg-Id X-Operation-Id X-Transaction-Id X-Event-Id Webhook-Id
		X-GitHub-Delivery X-Amzn-Client-Token X-Nonce`
	const callers = `Cookie Authorization Proxy-Authorization X-Api-Key apikey X-Auth-Token X-Session-Id X-User X-User-Id X-Tenant-Id
		X-Auth-Request-Token X-CSRF-Token X-Client-Token X-Forwarded-For`
	const unknown = `X-Voter X-Device-Id X-Client-Id X-Trace-Id X-Requested-By X-Order-Ref`

	for names, want := range map[string]struct{ isKey, isPossible bool }{keys: {true, false}, callers: {}, unknown: {false, true}} {
		for name := range strings.FieldsSeq(names) {
			headers, err := ParseHeaders([]string{name + ": a{value}", "Idempotency-Key: constant"})
			if err != nil {
				t.Fatal(err)
			}
			isKey := len(headers.IdempotencyKeys()) > 0
			isPossible := len(headers.PossibleIdempotencyKeys()) > 0
			if isKey != want.isKey || isPossible != want.isPossible || headers.UsesCallValue() == isKey {
				t.Errorf("%s: is a key: %t, may be one: %t", name, isKey, isPossible)
			}
		}
	}
}
