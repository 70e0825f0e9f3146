// This file keeps the reviewed reports out of capsize's module, so that "go get" does not download them.
module github.com/capsize-dev/capsize/internal/report/runreport/testdata

go 1.27.0
