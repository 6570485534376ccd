# The suites at full volume, each night with a new seed. gate.yml describes the runner.
name: deep

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of a run to repeat

permissions:
  contents: read

jobs:
  deep:
    runs-on: [self-hosted, linux, x64, cgroup-v1]
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: bash .ci/deep
        env:
          LICTOR_TEST_SEED: ${{ inputs.seed }}
