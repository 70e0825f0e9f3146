package nats

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// The key-value API allows a time to live per key only together with delete markers.
func TestTheFirstLeaseEnablesKeyTTLWithMarkers(t *testing.T) {
	var enabled atomic.Bool
	server := serve(t, func(subject, _, data string) *reply {
		switch {
		case strings.HasPrefix(subject, "$JS.API.STREAM.MSG.GET."):
			return &reply{data: `{"error": {"code": 404, "err_code": 10037}}`}
		case strings.HasPrefix(subject, "$JS.API.STREAM.UPDATE."):
			enabled.Store(strings.Contains(data, `"allow_msg_ttl":true`) && strings.Contains(data, `"subject_delete_marker_ttl"`))
			return &reply{data: `{"config": ` + data + `}`}
		case strings.HasPrefix(subject, "$JS.API.STREAM.INFO."):
			return &reply{data: `{"config": {"name": "KV_capsize"}}`}
		case !enabled.Load():
			return &reply{data: `{"error": {"code": 400, "err_code": 10166, "description": "per-message TTL is disabled"}}`}
		}
		return &reply{data: `{"stream": "KV_capsize", "seq": 7}`}
	})
	client := server.client(t, false)

	if _, acquired, err := client.Lease(t.Context(), "lock", time.Second); acquired || !errors.Is(err, harness.ErrNotApplied) {
		t.Errorf("the first lease: acquired %t, %v", acquired, err)
	}
	if token, acquired, err := client.Lease(t.Context(), "lock", time.Second); token != 7 || !acquired || err != nil {
		t.Errorf("the second lease: token %d, acquired %t, %v", token, acquired, err)
	}
}
