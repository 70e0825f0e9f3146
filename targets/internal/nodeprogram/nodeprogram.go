// Package nodeprogram embeds cmd/capsize-node, compiled for linux/amd64 and linux/arm64. The native and container runtimes run that
// program on every node, so they need no compiler and no download.
//
// After a change to cmd/capsize-node or to a package that it imports, rebuild the binaries and commit them:
//
//	go test ./targets/internal/nodeprogram -update
//
// The binaries are stored uncompressed, because git cannot store a compressed file as a small delta against its previous version.
package nodeprogram

import "embed"

//go:embed capsize-node-linux-amd64 capsize-node-linux-arm64
var binaries embed.FS

// Binary returns the program for Linux on a GOARCH. The error wraps fs.ErrNotExist if that architecture is not embedded.
func Binary(arch string) ([]byte, error) {
	return binaries.ReadFile(fileName(arch))
}

func fileName(arch string) string { return "capsize-node-linux-" + arch }
