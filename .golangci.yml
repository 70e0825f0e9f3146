# golangci-lint v2, for what .ci/run does not check: that has gofmt, go vet and staticcheck. Please keep the lists alphabetical.
version: "2"
linters:
  default: none
  enable:
    - errcheck
    - forbidigo
    - funlen
    - lll
    - misspell
    - revive
  settings:
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^log\.(Fatal|Panic).*$
          msg: only main may end the program
        - pattern: ^os\.Exit$
          msg: only main may end the program
        - pattern: ^rand\.((Int|Uint|Float|Perm|Shuffle)\w*|N)$
          pkg: ^math/rand(/v2)?$
          msg: randomness comes in as *rand.Rand, so that a seed fixes it
    funlen:
      lines: 70
      statements: 50
    lll:
      line-length: 160
      tab-width: 4
    misspell:
      ignore-rules: [truely] # a test reads it
    revive:
      rules:
        - name: exported
        - name: package-comments
  exclusions:
    presets: [std-error-handling] # Close, Fprint and the like: nobody can act on their errors
    rules:
      - path: _test\.go
        linters: [errcheck, forbidigo, funlen, lll]
      - path: cmd/capsize(-node)?/main\.go|targets/local/main\.go|internal/node/hub/(hub|init)_linux\.go|internal/simulation/virtualtime/bubble\.go
        linters: [forbidigo]
      - path: targets/program/examples/.*/main\.go|internal/node/bridge/serve\.go # programs of their own
        linters: [forbidigo]
      - linters: [errcheck]
        text: ^Error return value is not checked # of a channel
      - linters: [revive]
        text: should be of the form # one comment may be about several names
