// This file keeps the test histories out of capsize's module, so that "go get" does not download them.
module github.com/capsize-dev/capsize/checkers/testdata

go 1.27.0
