// This file keeps the recorded results out of capsize's module, so that "go get" does not download them.
module github.com/capsize-dev/capsize/docs/evidence

go 1.26.0
