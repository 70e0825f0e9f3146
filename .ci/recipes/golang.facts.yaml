# What the public image declares, and why the stand-in differs. internal/testing/imagefacts describes the keys.
image: golang:1.27
sources:
  - {repository: docker-library/golang, commit: 7aa947b3fda4de2c123815ab1873e50bc810569d, files: [1.27/trixie/Dockerfile]}
unread: The command of the base image, buildpack-deps:trixie-scm, is missing.
facts:
  variables: [&path "PATH=/go/bin:/usr/local/go/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", GOPATH=/go, GOTOOLCHAIN=local]
  working_directory: /go
  c_library: glibc
  programs: [go]
differences:
  - because: The programs that --in-docker calls are in the directories that both paths have.
    lacks: {variables: [*path]}
    adds: {variables: ["PATH=/go/bin:/usr/local/go/bin:/usr/local/bin:/usr/bin"]}
  - because: --in-docker sets the working directory of its container.
    lacks: {working_directory: /go}
