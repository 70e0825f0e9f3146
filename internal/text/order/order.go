// Package order has comparisons for sorting that package cmp lacks.
package order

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
