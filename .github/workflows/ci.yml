name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - uses: mamba-org/setup-micromamba@v3 # for the stand-ins of MongoDB and Cassandra
        with: {init-shell: none}
      - run: sudo --preserve-env=PATH,GOCACHE,GOMODCACHE .ci/run ${{ github.event.pull_request.base.sha }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: runs
          path: /var/cache/capsize-ci/capsize/results/runs
  portable:
    strategy:
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: go test ./...
  lint:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - uses: golangci/golangci-lint-action@v9
        with: {version: v2.15.0}
