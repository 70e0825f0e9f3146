package nats

import (
	"errors"
	"testing"

	"github.com/capsize-dev/capsize/internal/datastore/catchup"
)

func TestOnlyAShorterStreamLags(t *testing.T) {
	long, short := &replica{node: "n1"}, &replica{node: "n2"}
	long.State.LastSeq = 9
	short.State.LastSeq = 7
	if lag, _ := errors.AsType[catchup.Lag](mismatch(long, short)); lag.Node != "n2" || lag.Position.Applied != 7 {
		t.Errorf("the lag is %#v", lag)
	}

	short.State.LastSeq = 9
	if lag, lags := errors.AsType[catchup.Lag](mismatch(long, short)); lags {
		t.Errorf("with equal lengths, %s is blamed", lag.Node)
	}
}
