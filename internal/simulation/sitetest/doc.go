// Package sitetest tests faults at call sites from end to end. Its tests run the command line against the small servers in testdata, each
// of which has one bug and a flag that fixes it.
package sitetest
