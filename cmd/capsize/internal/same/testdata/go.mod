// This file keeps the records out of capsize's module, so that "go get" does not download them.
module github.com/capsize-dev/capsize/cmd/capsize/internal/same/testdata

go 1.27.0
