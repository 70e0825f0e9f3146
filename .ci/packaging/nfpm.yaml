# The Debian package. .ci/release sets the variables, and runs nfpm in the directory with the files of a Linux archive.
name: capsize
arch: ${ARCH}
version: ${VERSION}
section: devel
maintainer: The capsize authors
license: Apache-2.0
description: |-
  consistency test harness for distributed systems
  capsize starts a cluster, runs concurrent clients, injects partitions, pauses
  and crashes, and checks the history of the clients' operations.
suggests: [docker.io, git]
contents:
  - {src: capsize, dst: /usr/bin/capsize}
  - {src: LICENSE, dst: /usr/share/doc/capsize/copyright}
  - {src: docs, dst: /usr/share/doc/capsize/docs}
  - {src: man/man1, dst: /usr/share/man/man1}
  - {src: completions/capsize.bash, dst: /usr/share/bash-completion/completions/capsize}
  - {src: completions/capsize.fish, dst: /usr/share/fish/vendor_completions.d/capsize.fish}
  - {src: completions/capsize.zsh, dst: /usr/share/zsh/vendor-completions/_capsize}
