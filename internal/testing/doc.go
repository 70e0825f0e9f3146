// Package testing is the directory of the support for capsize's own tests. It has no code of its own.
//
//   - testtier decides which tests run, and tidy tests the rules for the source code.
//   - datastoretest, securedtest and imagefacts serve the shared tests of the datastores.
//   - browsertest, ext4test and moduletest provide a browser, a real file system and a user's module.
//   - objects implements the datatypes for the servers of tests.
package testing
