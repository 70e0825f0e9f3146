name: capsize nightly
description: Runs plans of capsize with many seeds, and publishes the page on a branch, next to the history that tells new failures from known ones.
inputs:
  program:
    description: the folder of your own program, whose main package has capsize's command line and your parts; without it, capsize itself
    default: ""
  plans:
    description: the plan files, with spaces between; without any, every target that needs no containers
    default: ""
  budget:
    description: when no more runs begin
    default: 2h
  fail-on:
    description: which failures make the job fail, new or known (all of them)
    default: new
  allow-command:
    description: true if the plans may run the commands that they have, as capsize.yaml does
    default: "false"
  branch:
    description: the branch that has the page and the history, and nothing else; GitHub Pages can serve it
    default: nights
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v5
      with:
        go-version-file: ${{ github.action_path }}/../../../go.mod
        cache: false
    - shell: bash
      run: '"$ACTION/run"'
      env:
        ACTION: ${{ github.action_path }}
        PROGRAM: ${{ inputs.program }}
        PLANS: ${{ inputs.plans }}
        BUDGET: ${{ inputs.budget }}
        FAIL_ON: ${{ inputs.fail-on }}
        CAPSIZE_ALLOW_COMMAND: ${{ inputs.allow-command }}
        BRANCH: ${{ inputs.branch }}
        GOTOOLCHAIN: auto # a program may need a newer Go than capsize
