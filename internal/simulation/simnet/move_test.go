package simnet

import (
	"syscall"
	"testing"
	"testing/synctest"
)

func TestARequestForAnOldAddressReachesNoNewListener(t *testing.T) {
	simulate(t, func(f fixture) {
		f.must(f.network.Cut(f.Context(), forward))
		dialed := make(chan error)
		go func() {
			_, err := f.n1.Dial(f.Context(), "n2", 80, 0, Timeouts{})
			dialed <- err
		}()
		synctest.Wait()

		f.n2.LeaveAddress()
		f.must(f.network.Mend(f.Context(), forward))
		f.connect() // a new request reaches the listener
		f.wantError(<-dialed, syscall.ECONNRESET)
	})
}
