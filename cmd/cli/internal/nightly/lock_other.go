//go:build !unix

package nightly

// lock does nothing on this system: two nights at once in one folder would remove each other's runs.
func lock(string) (unlock func(), err error) { return func() {}, nil }
