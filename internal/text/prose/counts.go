package prose

import (
	"fmt"
	"strconv"
	"strings"
)

// Number formats a number with a comma between thousands.
func Number(n int) string {
	digits := strconv.Itoa(n)
	for at := len(digits) - 3; at > 0 && digits[at-1] != '-'; at -= 3 {
		digits = digits[:at] + "," + digits[at:]
	}
	return digits
}

// Counted returns a number with its noun, in the plural unless n is 1.
func Counted(n int, word string) string {
	switch {
	case n == 1:
	case strings.HasSuffix(word, "ss"): // losses
		word += "es"
	case !strings.HasSuffix(word, "s"): // the fault called clients
		word += "s"
	}
	return Number(n) + " " + word
}

// CountOrNo counts like [Counted], but writes "no writes" instead of "0 writes".
func CountOrNo(n int, noun string) string {
	if n == 0 {
		return "no " + noun + "s"
	}
	return Counted(n, noun)
}

// SomeOf says how many of a total are meant: "3 of the 4 links", "all 4 links" or "both links".
func SomeOf(n, total int, noun string) string {
	all := Counted(total, noun)
	switch {
	case n == 0 && total == 1:
		return "no " + noun
	case n == 0:
		return "none of the " + all
	case n < total:
		return fmt.Sprintf("%d of the %s", n, all)
	case total == 1:
		return "the only " + noun
	case total == 2:
		return "both " + noun + "s"
	}
	return "all " + all
}

// Times returns "once", "twice" or "3 times".
func Times(n int) string {
	switch n {
	case 1:
		return "once"
	case 2:
		return "twice"
	}
	return Counted(n, "time")
}
