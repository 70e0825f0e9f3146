// Package reporttest has the runs and the checks that the tests of several packages of reports share.
//
// It imports no package above figure, so that the internal tests of those packages can use it.
package reporttest
