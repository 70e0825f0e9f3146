//go:build unix

package filelock

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func hold(t *testing.T, kind Kind) *os.File {
	t.Helper()
	file, err := Try(filepath.Join(t.TempDir(), "lock"), kind)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })
	return file
}

func TestOnlySharedLocksCoexist(t *testing.T) {
	for _, c := range []struct {
		first, second Kind
		want          error
	}{{Shared, Shared, nil}, {Shared, Exclusive, ErrHeld}, {Exclusive, Shared, ErrHeld}, {Exclusive, Exclusive, ErrHeld}} {
		file, err := Try(hold(t, c.first).Name(), c.second)
		if !errors.Is(err, c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
		_ = file.Close()
	}
}

func TestWaitingEndsWithTheLockOrTheContext(t *testing.T) {
	t.Parallel()
	held := hold(t, Exclusive)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Wait(ctx, held.Name(), Exclusive, func() {}); !errors.Is(err, context.Canceled) {
		t.Errorf("with a canceled context: %v", err)
	}

	file, err := Wait(t.Context(), held.Name(), Exclusive, func() { _ = held.Close() })
	if err != nil {
		t.Fatalf("after the release: %v", err)
	}
	_ = file.Close()
}
