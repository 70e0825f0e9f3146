// This file keeps the pictures of the manual out of capsize's module, so that "go get" does not download them.
module github.com/capsize-dev/capsize/docs/pictures

go 1.26.0
