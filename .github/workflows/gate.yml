# GitHub's own runners cannot run the gate: its Kubernetes nodes need cgroup v1, and its packages come from Debian. The runner is a disposable
# Debian 12 machine that works as root, with git, Node 20 or newer, npm, Go 1.26.4 or newer and micromamba. .ci/run installs the rest.
# Pull requests do not start this workflow, but one could add such a trigger, so require approval for all workflows of forks.
name: gate

on:
  push:
    branches: [main]
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  gate:
    runs-on: [self-hosted, linux, x64, cgroup-v1]
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          # The tests of upgrades build earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - run: bash .ci/run
