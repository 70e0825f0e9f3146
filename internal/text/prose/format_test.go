package prose

import (
	"testing"
	"time"
)

func TestNumbersForPeople(t *testing.T) {
	for got, want := range map[string]string{
		Number(999): "999", Number(31882): "31,882", Number(1234567): "1,234,567", Number(-500): "-500", Number(-1500): "-1,500",

		Counted(1, "key"): "1 key", Counted(0, "op"): "0 ops", Counted(2300, "loss"): "2,300 losses", Counted(4, "clients"): "4 clients",

		Percent(0): "0%", Percent(1): "100%", Percent(0.0004): "<0.1%", Percent(0.0049): "0.5%", Percent(0.0312): "3%",
		Percent(0.357): "36%", Percent(0.9949): "99.5%", Percent(0.99999): "99.9%",

		At(0): "0.000 s", At(41207 * time.Millisecond): "41.207 s",

		HowLong(0): "0 s", HowLong(4200): "4 µs", HowLong(930 * time.Microsecond): "930 µs", HowLong(9400 * time.Microsecond): "9.4 ms",
		HowLong(5 * time.Millisecond): "5 ms", HowLong(14200 * time.Microsecond): "14 ms", HowLong(1290 * time.Millisecond): "1.3 s",
		HowLong(30 * time.Second): "30 s", HowLong(61200 * time.Millisecond): "1 min 1 s", HowLong(12 * time.Minute): "12 min",
		HowLong(3*time.Hour + 52*time.Minute + 10*time.Second): "3 h 52 min",

		Size(512): "512 B", Size(31_200): "31.2 kB", Size(64e6): "64 MB", Size(2 << 30): "2.1 GB",
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
