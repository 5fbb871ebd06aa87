# Not run yet: this file has only been checked by actionlint.
name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  long:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/toolchains
      - run: npm ci
      - run: npm run test:install
      - run: npm run test:long
