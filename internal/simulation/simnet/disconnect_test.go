package simnet

import (
	"io"
	"syscall"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/disconnect"
)

func TestAConnectionEndsAfterItsRequestHasArrived(t *testing.T) {
	for ending, want := range map[disconnect.Ending]struct {
		response string
		err      error
	}{
		disconnect.Reset: {"", syscall.ECONNRESET},
		disconnect.Close: {"resp", nil},
	} {
		simulate(t, func(f fixture) {
			client, server := f.connect()
			plan := disconnect.Plan{Endings: []disconnect.Ending{ending}}
			stop, err := f.network.Disconnect(f.Context(), "n2", plan)
			f.must(err)
			_, err = f.network.Disconnect(f.Context(), "n2", plan)
			f.wantError(err, disconnect.ErrBusy)

			f.write(client, "request")
			_, err = io.ReadFull(server, make([]byte, len("request")))
			f.must(err)
			f.write(server, "response")
			response, err := io.ReadAll(client)
			f.wantError(err, want.err)
			_, err = server.Read(make([]byte, 1))
			f.wantError(err, syscall.ECONNRESET)

			counts, err := stop(f.Context())
			f.must(err)
			if string(response) != want.response || len(counts) != 1 || counts[ending] != 1 {
				f.Errorf("%s: the client got %q, and the counts are %v", ending, response, counts)
			}
		})
	}
}

func TestADisconnectSparesTheConnectionsThatItsNodeHasOpened(t *testing.T) {
	simulate(t, func(f fixture) {
		client, server := f.connect()
		_, err := f.network.Disconnect(f.Context(), "n1", disconnect.Plan{Endings: []disconnect.Ending{disconnect.Reset}})
		f.must(err)
		f.write(client, "request")
		_, err = io.ReadFull(server, make([]byte, len("request")))
		f.must(err)
	})
}
