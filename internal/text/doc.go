// Package text is the directory of the packages that read and write text. It has no code of its own.
//
//   - Input: yamlfile reads the user's YAML, and nodelog a server's output.
//   - Messages: prose words lists and counts, remedy and cmdline keep advice as data, shell quotes commands, and
//     listening describes a server's ports.
//   - Declarations: reference has the form of the generated manual, and exitcode the exit codes.
//
// slice has the helpers that the standard library lacks.
package text
