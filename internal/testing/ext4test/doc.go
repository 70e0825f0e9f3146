// Package ext4test shows what a real power loss leaves on ext4, for the tests of the simulated disk and of the native disk. It needs Linux,
// root, loop devices and mkfs.ext4.
package ext4test
