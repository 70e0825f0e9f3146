// This file has comparisons for sorting that package cmp lacks.

package slice

// TrueFirst compares two conditions, so that the element that meets its condition sorts first.
func TrueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}
