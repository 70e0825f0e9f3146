// Package xattr reads and writes the extended attributes of real files, in the namespace "user.". It follows no symbolic link at the
// end of a path, and works only on Linux.
package xattr

// Set holds the values of attributes by their full names.
type Set map[string]string
