package memory

import (
	"runtime"
	"runtime/metrics"
	"testing"
	"time"
)

func awaitPercent(t *testing.T, want uint64) {
	t.Helper()
	percent := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); {
		runtime.GC()
		metrics.Read(percent)
		if percent[0].Value.Uint64() == want {
			return
		}
	}
	t.Fatalf("the percentage is %d, want %d", percent[0].Value.Uint64(), want)
}

func TestThePercentageFollowsTheSizeOfTheHeap(t *testing.T) {
	t.Setenv("GOGC", "")
	TuneGCForLongHistories()
	awaitPercent(t, 800)

	history := make([]byte, 200<<20)
	awaitPercent(t, 30)
	runtime.KeepAlive(history)

	awaitPercent(t, 800)
}
