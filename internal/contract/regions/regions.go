// Package regions names the regions of a run, and tells faults which nodes are in each region.
package regions

import (
	"context"
	"strconv"
	"strings"
)

// MaxNodes is the size of the largest cluster, with or without regions.
const MaxNodes = 1000

// Any is the selector that leaves the choice of a region to the fault.
const Any = "region"

// Name returns the name of the region with an index: r1 for 0.
func Name(index int) string { return "r" + strconv.Itoa(index+1) }

// Index is the inverse of [Name]. It returns -1 for any other word.
func Index(name string) int {
	digits, found := strings.CutPrefix(name, "r")
	if !found {
		return -1
	}
	number, err := strconv.Atoi(digits)
	if err != nil || number < 1 || Name(number-1) != name {
		return -1
	}
	return number - 1
}

// IsSelector reports whether a word is [Any] or the name of a region.
func IsSelector(word string) bool { return word == Any || Index(word) >= 0 }

// Exists reports whether a run with count regions has the region that a selector needs.
func Exists(selector string, count int) bool { return max(Index(selector), 0) < count }

// Of returns the index of the region that contains the node at a position in the cluster, or -1 if there is none.
func Of(sizes []int, position int) int {
	for i, size := range sizes {
		if position >= 0 && position < size {
			return i
		}
		position -= size
	}
	return -1
}

type membersKey struct{}

// WithMembers returns a context in which [Members] returns these nodes.
func WithMembers(ctx context.Context, members [][]string) context.Context {
	return context.WithValue(ctx, membersKey{}, members)
}

// Members returns the nodes of each region while a fault is injected, or nil if the run has no regions.
func Members(ctx context.Context) [][]string {
	members, _ := ctx.Value(membersKey{}).([][]string)
	return members
}
