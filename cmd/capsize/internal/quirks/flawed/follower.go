package flawed

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"sync/atomic"
	"time"
)

type follower struct {
	*node
	client   http.Client
	fetching mutex

	isDetached  atomic.Bool               // it has stopped following the primary, which only a flaw makes it do
	lastRequest atomic.Pointer[time.Time] // of a client
}

func startFollower(n *node) *follower {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) { return n.DialPrimary(ctx) }
	f := &follower{node: n, fetching: make(mutex, 1), client: http.Client{Transport: &http.Transport{DialContext: dial, MaxIdleConnsPerHost: 8}}}
	go f.sendHeartbeats()
	return f
}

func (f *follower) sendHeartbeats() {
	var heardAt time.Time
	var isConnected bool
	outages := 0
	for f.sleep(heartbeatInterval) && !f.isDetached.Load() {
		wasConnected := isConnected
		isConnected = f.catchUp() == nil
		wasSilent := !heardAt.IsZero() && time.Since(heardAt) > sessionTimeout
		if isConnected {
			heardAt = time.Now()
		} else if wasConnected {
			outages++
		}

		switch {
		case f.flaw == PromotesItself && outages > 0, f.flaw == ReconnectsOnce && outages > 1, f.flaw == BlamesThePrimary && wasSilent:
			f.isDetached.Store(true)
		case f.flaw == NeverResubscribes && isConnected:
			_, _ = f.post(f.alive, "/subscribe", nil) // it ends only with an error
			f.isDetached.Store(true)
		}
	}
}

func (f *follower) renewSession() {
	previous := f.lastRequest.Swap(new(time.Now()))
	if f.flaw == ExpiresWithClients && previous != nil && time.Since(*previous) > sessionTimeout {
		f.isDetached.Store(true)
	}
}

func (f *follower) refresh() error {
	f.renewSession()
	if f.isDetached.Load() {
		return nil
	}

	err := f.catchUp()
	timedOut := errors.Is(err, context.DeadlineExceeded)
	if f.flaw == StaleAfterTimeout && timedOut || f.flaw == StaleAfterError && !timedOut {
		return nil
	}
	return err
}

func (f *follower) catchUp() error {
	defer f.fetching.lock()()
	ctx, cancel := context.WithTimeout(f.alive, peerTimeout)
	defer cancel()

	request, _ := json.Marshal(fetch{Follower: f.Name, From: f.length()}) // it cannot fail
	response, err := f.post(ctx, "/fetch", request)
	if err != nil {
		return err
	}
	var records []record
	if err := json.Unmarshal(response, &records); err != nil {
		return err
	}
	return f.store(records...)
}

func (f *follower) write(r record) error {
	f.renewSession()
	request, _ := json.Marshal(forwarded{Record: r, SentAt: f.WallClock()}) // it cannot fail
	forward := func() error {
		_, err := f.post(f.alive, "/forward", request)
		return err
	}

	switch {
	case (f.flaw == PromotesItself || f.flaw == BlamesThePrimary) && f.isDetached.Load():
		return f.store(r)
	case f.flaw == RejectsLateWrites:
		return orIfLate(forward, reject)
	case f.flaw == RejectsSlowSyncs: // the primary has the timeout, and its own clients may all be blocked in reads
		return forward()
	case f.flaw == ResendsWrites:
		if forward() == nil {
			return nil
		}
		return forward()
	case f.flaw == RetriesLateWrites:
		return orIfLate(forward, forward)
	case f.flaw == AcknowledgesLateWrites:
		return orIfLate(forward, func() error { return nil })
	}
	return orIfLate(forward, func() error { return context.DeadlineExceeded })
}

func (f *follower) post(ctx context.Context, path string, body []byte) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+Primary+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	response, err := f.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode == StatusRejected {
		return nil, errRejected
	}
	if response.StatusCode != http.StatusOK {
		return nil, errors.New("the primary responded with " + response.Status)
	}
	return io.ReadAll(response.Body)
}
