// This file keeps the manual out of capsize's module, so that "go get" does not download it.
module github.com/capsize-dev/capsize/docs

go 1.27.0
