# Runs capsize.yaml with many seeds every night, and publishes the HTML report to the "nights" branch.
name: capsize
on:
  schedule: [{cron: "17 2 * * *"}]
  workflow_dispatch:
permissions: {contents: write}
jobs:
  nightly:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      # Install your server here, or the tools that "build" in capsize.yaml needs.

      # capsize has no public repository yet. This job cannot start until you replace
      # capsize-dev/capsize with a repository to which you have pushed capsize.
      - uses: capsize-dev/capsize/.github/actions/nightly@main
        with: {plans: capsize.yaml, budget: 1h, allow-command: true}
