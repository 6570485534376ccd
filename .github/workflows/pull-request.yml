# What can be checked on GitHub's own runners. A maintainer starts the gate for a branch after reading it.
name: pull request

on: pull_request

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: node scripts/build.mjs
      - run: npm run lint
      - run: npm run format:check
      # Without CI, a suite that lacks a program is skipped.
      - run: env -u CI npm test
