package gobuild

import (
	"bytes"
	"context"
	"errors"
	"os"
	"runtime"

	"github.com/capsize-dev/capsize/harness"
)

// errNeedsCgo is wrapped by the error of a build that has failed without cgo, if the server has a package that uses it.
var errNeedsCgo = errors.New("the server needs cgo")

// needingCgo marks an error with errNeedsCgo, without changing its text.
type needingCgo struct{ error }

func (e needingCgo) Unwrap() []error { return []error{e.error, errNeedsCgo} }

// stubMessage is in the executable if it has a package that compiles without cgo, but then only returns errors, as go-sqlite3 does.
const stubMessage = "Binary was compiled with 'CGO_ENABLED=0'"

// buildForRuntime is build, except that it falls back on the supervisor for a server that the patched runtime cannot simulate.
func buildForRuntime(ctx context.Context, r Request, progress func(string)) (harness.Executable, error) {
	if r.Runtime != harness.VirtualRuntime {
		return build(ctx, r, progress)
	}

	var note string
	if !r.IsSupervised {
		server, err := build(ctx, r, progress)
		unknown, isUnknown := errors.AsType[unknownRelease](err)
		switch {
		case isUnknown && runtime.GOARCH == "amd64": // the only architecture of the supervisor
			note = unknown.note(r.Name)
		case errors.Is(err, errNeedsCgo) || err == nil && contains(server.Path, stubMessage):
			progress(r.Name + " needs cgo")
			r.needsCgo = true
		default:
			return server, err
		}
	}

	r.Runtime = harness.NativeRuntime
	server, err := build(ctx, r, progress)
	server.Supervision = &harness.Supervision{}
	server.Note = note
	return server, err
}

func contains(path, text string) bool {
	content, _ := os.ReadFile(path) // the run reports a file that cannot be read
	return bytes.Contains(content, []byte(text))
}
