// Package slice has the functions that packages slices and cmp lack.
package slice

// Map returns the result of a function for each element of a list. It never returns nil, so an empty result is a list in JSON.
func Map[T, R any](list []T, of func(T) R) []R {
	all := make([]R, 0, len(list))
	for _, element := range list {
		all = append(all, of(element))
	}
	return all
}
