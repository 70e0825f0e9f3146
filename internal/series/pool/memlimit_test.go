package pool

import (
	"errors"
	"math"
	"testing"
)

func TestRunAbandonsACheckOverTheLimit(t *testing.T) {
	blocked := make(chan error)
	defer close(blocked)
	if err := WithinMemory(1, func() error { return <-blocked }); !errors.Is(err, ErrOutOfMemory) {
		t.Errorf("got %v, want ErrExceeded", err)
	}
}

func TestRunReturnsTheErrorOfTheCheck(t *testing.T) {
	want := errors.New("check failed")
	if err := WithinMemory(math.MaxInt64, func() error { return want }); !errors.Is(err, want) {
		t.Errorf("got %v, want %v", err, want)
	}
}

func TestFree(t *testing.T) {
	if free := FreeMemory(); free < 1<<20 {
		t.Errorf("only %d bytes are free", free)
	}
}
