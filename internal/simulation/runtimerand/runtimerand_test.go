package runtimerand

import "testing"

// A new version of Go may have the cache somewhere else. Then the history of a seed depends on how a program was built.
func TestCacheIsFound(t *testing.T) {
	if !switchOffCache() {
		t.Fatal("the cache was not found")
	}
	if switchOffCache() {
		t.Fatal("the cache was still in use")
	}
}
