# Untested on GitHub: actionlint checks this file. On Debian 12, an ordinary user with sudo has run the stages of the
# job `linux`, but only a part of the system tier. `npm test` has never run on macOS or Windows.
name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  linux:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          # The gate selects suites by the history.
          fetch-depth: 0
      - uses: ./.github/actions/toolchains
      - run: bash .ci/run
      - if: failure()
        uses: ./.github/actions/test-logs
  quick:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, macos-15-intel, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm ci
      - run: npm test
      - if: runner.os == 'macOS'
        run: npm run test:system -- packages/
      - if: failure()
        uses: ./.github/actions/test-logs
