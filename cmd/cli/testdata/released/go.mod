// This file keeps the data of earlier releases out of capsize's module, so that "go get" does not download it.
module github.com/capsize-dev/capsize/cmd/cli/testdata/released

go 1.27.0
