package clients

import (
	"errors"
	"io"
	"net/http"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func TestAPollContinuesAfterTheLastRecordThatItReturned(t *testing.T) {
	var requests []string
	c := served(t, func(w http.ResponseWriter, r *http.Request) {
		requests = append(requests, r.URL.String())
		_, _ = io.WriteString(w, "[[4,7],[9,8],[12,9]]")
	})
	if start, err := c.Subscribe(t.Context(), "k", 3); start != 3 || err != nil {
		t.Fatalf("the subscription starts at %d: %v", start, err)
	}
	// The second poll returns the surplus of the first. The third repeats the records, which is for the checker to find.
	for _, want := range [][][2]int64{{{4, 7}, {9, 8}}, {{12, 9}}, {{4, 7}, {9, 8}}} {
		if records, err := c.Poll(t.Context(), 2); err != nil || !slices.Equal(records, want) {
			t.Errorf("polled %v: %v", records, err)
		}
	}
	if want := []string{"/logs/k?from=3&limit=1", "/logs/k?from=3&limit=2", "/logs/k?from=13&limit=2"}; !slices.Equal(requests, want) {
		t.Errorf("the server got %q", requests)
	}
}

func TestInvalidOffsetsAndRecordsAreNeverResults(t *testing.T) {
	respondWith := func(body string) *client {
		return served(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) })
	}
	for _, body := range []string{"", "null", "-1", "9007199254740992", `"ok"`} {
		_, err := respondWith(body).AppendRecord(t.Context(), "k", 7)
		if !errors.Is(err, harness.ErrMalformed) || errors.Is(err, harness.ErrNotApplied) {
			t.Errorf("an append with the response %q: %v", body, err)
		}
	}
	for _, body := range []string{"[7]", "[[1]]", "[[1,2,3]]", "[[1,null]]", "[[-1,7]]", "{}"} {
		if _, err := respondWith(body).Subscribe(t.Context(), "k", 1); !errors.Is(err, harness.ErrMalformed) {
			t.Errorf("a fetch with the response %q: %v", body, err)
		}
	}
}
