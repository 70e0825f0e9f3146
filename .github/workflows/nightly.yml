name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  runs:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    permissions:
      contents: write # to push the report and the run history to the "nights" branch
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: sudo apt-get update -qq && sudo apt-get install -qq -y redis-server # for the native runs of published.yaml
      - run: docker build -t capsize-patroni:17 targets/postgres
      - uses: ./.github/actions/nightly
        env:
          GOTOOLCHAIN: auto # a simulated server may need a newer Go than capsize does
        with:
          # results/plans/published.yaml adds scoreboard.md to the report. The plans that only illustrate a finding are left out.
          plans: >-
            results/plans/bugs.yaml results/plans/published.yaml results/plans/raft*.yaml
            results/plans/datastores.yaml results/plans/locks.yaml results/plans/queues.yaml
            results/plans/etcd-snapshot.yaml results/plans/nats-crashes.yaml results/plans/nats-failover*.yaml
            results/gallery/*/repro.yaml
          budget: 3h
  images: # one target for each image
    runs-on: ubuntu-24.04
    outputs:
      targets: ${{ steps.list.outputs.targets }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        shell: python
        run: |
          import glob, json, os, yaml
          suites = [yaml.safe_load(open(file)) for file in glob.glob("targets/*/testdata/suite.yaml")]
          targets = sorted({project["target"] for suite in suites for project in suite["projects"]})
          print("targets=" + json.dumps(targets), file=open(os.environ["GITHUB_OUTPUT"], "a"))
  vendor-images: # the tests use the stand-ins of .ci/images, which this runner lacks, so capsize pulls the public images
    needs: images
    strategy:
      fail-fast: false
      matrix:
        target: ${{ fromJSON(needs.images.outputs.targets) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: go install ./cmd/capsize
      - name: Run the image in containers, in simulation, from capsize's own container, and as a Compose project
        run: |
          # Exit code 6 is an anomaly that the vendor allows.
          check() { capsize run ${{ matrix.target }} --nemesis kill:one --seed 1 "$@" || [ $? = 6 ]; }
          check --runtime containers
          image=$(jq -r 'first(.versions | keys[] | select(startswith("image "))) | ltrimstr("image ")' results/runs/latest/run.json)
          check --runtime simulation --image "$image"
          check --runtime containers --in-docker

          # A built-in target replaces the entrypoint. An image that capsize builds has none of its own.
          if [[ $image != capsize-* ]]; then
            IMAGE=$image capsize run .github/vendor-image.yaml --allow-command --runtime simulation --nemesis none --time-limit 5s --seed 1
            jq --exit-status '.unsimulated == null' results/runs/latest/results.json
          fi
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: vendor-image-${{ strategy.job-index }}
          path: results/runs
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - uses: mamba-org/setup-micromamba@v3 # for the stand-ins of MongoDB and Cassandra
        with: {init-shell: none}
      - run: sudo --preserve-env=PATH,GOCACHE,GOMODCACHE CAPSIZE_TEST_NIGHTLY=1 .ci/run
  race:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: go test -race ./harness/... ./checkers/... ./nemesis ./workloads ./targets/local ./targets/virtual -timeout 1h
        env: # the slow tests, but no system test
          CAPSIZE_TEST_SYSTEM: "1"
          CAPSIZE_TEST_PACKAGES: none
  cross-compile:
    strategy:
      fail-fast: false
      matrix:
        goos: [linux, darwin, windows]
        goarch: [amd64, arm64]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: go build -o "$RUNNER_TEMP/" ./cmd/capsize && go vet ./... # vet also covers the tests
        env:
          CGO_ENABLED: "0"
          GOOS: ${{ matrix.goos }}
          GOARCH: ${{ matrix.goarch }}
  speed:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # for the released commit
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: .ci/speed
  fuzz:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: .ci/fuzz 3000000x
