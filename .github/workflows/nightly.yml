# Untested on GitHub: actionlint checks this file, and `test:explore` has run on Debian 12 as an ordinary user with
# sudo. The job `full` has not run in this form: not with kind, and not with the images on Ubuntu.
name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  full:
    strategy:
      fail-fast: false
      matrix:
        # Together, these filters select every test file.
        paths:
          - packages/ examples/ tools/ tests/harness/
          - tests/system/
          - tests/interop/
          - tests/long/
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/toolchains
      - uses: ./.github/actions/debian-sources
      # The runner has cgroup v2, on which the tests cannot start a Kubernetes of their own.
      - uses: helm/kind-action@v1
      - uses: azure/setup-helm@v4
      - run: npm ci
      # The tests of images and of the deb package need root.
      - run: |
          sudo --preserve-env env "PATH=$PATH" "KUBECONFIG=$HOME/.kube/config" \
            npm run test:full -- --timed ${{ matrix.paths }}
      - if: failure()
        run: sudo chmod -R a+rX .cache
      - if: failure()
        uses: ./.github/actions/test-logs
  explore:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/toolchains
      - run: npm ci
      - run: npm run test:explore -- --minutes 120
      - if: failure()
        uses: ./.github/actions/test-logs
