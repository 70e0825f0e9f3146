package prose

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

// Percent formats a share between 0 and 1. It returns 0% and 100% only if that is exact, and has a decimal only close to them.
func Percent(share float64) string {
	p := 100 * share
	switch {
	case p <= 0:
		return "0%"
	case p >= 100:
		return "100%"
	case p < 0.1:
		return "<0.1%"
	case p < 1 || p > 99:
		return strconv.FormatFloat(min(math.Round(10*p)/10, 99.9), 'f', -1, 64) + "%"
	}
	return strconv.Itoa(int(math.Round(p))) + "%"
}

// At formats a time since the start of the load, to the millisecond, so that it can be found in the history.
func At(t time.Duration) string { return fmt.Sprintf("%.3f s", t.Seconds()) }

// HowLong formats a length of time, as precisely as it is worth.
func HowLong(d time.Duration) string {
	switch {
	case d >= time.Hour:
		return twoUnits(d.Round(time.Minute), time.Hour, "h", time.Minute, "min")
	case d >= time.Minute:
		return twoUnits(d.Round(time.Second), time.Minute, "min", time.Second, "s")
	case d >= time.Second, d == 0:
		return oneDecimal(int64(d), int64(time.Second)) + " s"
	case d >= 10*time.Millisecond:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	case d >= time.Millisecond:
		return oneDecimal(int64(d), int64(time.Millisecond)) + " ms"
	}
	return fmt.Sprintf("%d µs", d.Microseconds())
}

// Size formats a number of bytes.
func Size(bytes int64) string {
	switch {
	case bytes >= 1e9:
		return oneDecimal(bytes, 1e9) + " GB"
	case bytes >= 1e6:
		return oneDecimal(bytes, 1e6) + " MB"
	case bytes >= 1e3:
		return oneDecimal(bytes, 1e3) + " kB"
	}
	return fmt.Sprintf("%d B", bytes)
}

// oneDecimal counts units. Without a rest there is no decimal: somebody chose that number, nobody measured it.
func oneDecimal(n, unit int64) string {
	if n%unit == 0 {
		return strconv.FormatInt(n/unit, 10)
	}
	return fmt.Sprintf("%.1f", float64(n)/float64(unit))
}

func twoUnits(d, large time.Duration, largeName string, small time.Duration, smallName string) string {
	text := fmt.Sprintf("%d %s", d/large, largeName)
	if rest := d % large / small; rest > 0 {
		text += fmt.Sprintf(" %d %s", rest, smallName)
	}
	return text
}

// Listed lists the first words of many, and counts the rest.
func Listed(words []string, most int) string {
	if len(words) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(words[:most], ", "), len(words)-most)
	}
	return strings.Join(words, ", ")
}
