// This file keeps the projects of the system tests out of capsize's module, so that "go get" does not download them.
module github.com/capsize-dev/capsize/cmd/capsize/internal/applications/testdata

go 1.27.0
