name: capsize nightly
description: Runs capsize plans with many seeds and publishes the HTML report to a branch. The branch also stores the run history, which capsize uses to recognize known failures.
inputs:
  program:
    description: Directory of a Go main package that extends capsize with your own targets, workloads or faults. By default, the standard capsize is used.
    default: ""
  plans:
    description: Space-separated list of plan files. By default, capsize.yaml is used if it exists; otherwise, every target that does not need containers is tested.
    default: ""
  budget:
    description: Time budget. No new runs start after it is used up.
    default: 2h
  fail-on:
    description: Which failures fail the job. Use "new" for new failures, or "known" for all failures.
    default: new
  allow-command:
    description: Set to true to let plans execute commands, such as the server command in capsize.yaml.
    default: "false"
  branch:
    description: Branch that stores the HTML report and the run history. Do not use it for anything else. You can serve it with GitHub Pages.
    default: nights
  page-url:
    description: Address at which the branch is served, for the link in the job summary. By default, the summary links to the branch.
    default: ""
  go-version:
    description: Version of Go that builds capsize and Go servers. A simulated run replays exactly only with the version that built it, so choose the one that your team uses.
    default: "1.27"
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v7
      with:
        go-version: ${{ inputs.go-version }}
        cache: false
    - name: Allow the user namespaces in which nodes run
      # A self-hosted runner would keep the setting after the job, so its administrator decides.
      if: runner.os == 'Linux' && runner.environment == 'github-hosted' && !job.container.id
      shell: bash
      run: sudo sysctl --ignore kernel.apparmor_restrict_unprivileged_userns=0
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
        PAGE_URL: ${{ inputs.page-url }}
        GOTOOLCHAIN: auto # your program may need a newer Go version than capsize does
