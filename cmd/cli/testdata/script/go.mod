// This file keeps the scripts out of capsize's module, so that "go get" does not download them.
module github.com/capsize-dev/capsize/cmd/cli/testdata/script

go 1.27.0
