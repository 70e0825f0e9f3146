// This file keeps the recorded runs out of capsize's module, so that "go get" does not download them.
module github.com/capsize-dev/capsize/results/gallery

go 1.27.0
