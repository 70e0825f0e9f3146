# Run this configuration with .ci/release. Paths are relative to the root of the repository.
version: 2
project_name: capsize
dist: dist/release

before:
  hooks: [.ci/packaging/extras]

snapshot:
  version_template: "{{ .Env.RELEASE_VERSION }}-snapshot"

builds:
  - main: ./cmd/capsize
    env: [CGO_ENABLED=0]
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
    flags: [-trimpath, -buildvcs=true] # the version and the revision come from git
    # GoReleaser strips executables by default, but capsize debug needs the debug information.
    ldflags: ["-s=false"]
    mod_timestamp: "{{ .CommitTimestamp }}"
    hooks:
      post: [".ci/packaging/image {{ .Os }} {{ .Arch }} {{ .Version }} '{{ .Path }}'"]

archives:
  - wrap_in_directory: true
    format_overrides: [{goos: windows, formats: [zip]}]
    files:
      - LICENSE
      - README.md
      - CHANGELOG.md
      - docs
      - {src: dist/extras/completions, dst: completions}
      - {src: dist/extras/man1, dst: man/man1}

nfpms:
  - formats: [deb]
    section: devel
    maintainer: The capsize authors
    license: Apache-2.0
    description: |-
      consistency test harness for distributed systems
      capsize starts a cluster, runs concurrent clients, injects partitions, pauses
      and crashes, and checks the history of the clients' operations.
    suggests: [docker.io, git]
    contents:
      - {src: LICENSE, dst: /usr/share/doc/capsize/copyright}
      - {src: docs, dst: /usr/share/doc/capsize/docs}
      - {src: dist/extras/man1, dst: /usr/share/man/man1}
      - {src: dist/extras/completions/capsize.bash, dst: /usr/share/bash-completion/completions/capsize}
      - {src: dist/extras/completions/capsize.fish, dst: /usr/share/fish/vendor_completions.d/capsize.fish}
      - {src: dist/extras/completions/capsize.zsh, dst: /usr/share/zsh/vendor-completions/_capsize}

checksum:
  name_template: checksums.txt
  extra_files: [{glob: dist/release/*.image.tar.gz}]

changelog:
  disable: true

release:
  header: CHANGELOG.md in each archive lists the changes, and docs/install.md explains how to install these files.
  extra_files: [{glob: dist/release/*.image.tar.gz}]
