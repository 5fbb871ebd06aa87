# Untested: actionlint checks this file, and tests/interop/publishing rehearses its commands, but it has not run on a
# runner. tools/release/publish/README.md lists the variables and secrets that it needs.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
concurrency: release
jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          # The gate selects suites by the history.
          fetch-depth: 0
      - uses: ./.github/actions/toolchains
      - run: bash .ci/run
      - if: failure()
        uses: ./.github/actions/test-logs
      - uses: ./.github/actions/debian-sources
      # The release runs the executable for arm64 under QEMU.
      - run: npm run test:install -- arm64
      - run: npm run release
      - run: npm run test:install -- site-generator
      - run: npm run release:prepare
        env:
          SKARAB_REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
          SKARAB_IMAGE_REPOSITORY: ${{ vars.SKARAB_IMAGE_REPOSITORY }}
          SKARAB_SITE_URL: ${{ vars.SKARAB_SITE_URL }}
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: dist/release
          compression-level: 0
  # A job of its own, without `npm ci`, so that no dependency and no test runs beside the secrets. After a failure,
  # run only this job again, so that it has the same files.
  publish:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 60
    environment: release
    permissions:
      contents: write
      pages: write
      # For npm's provenance.
      id-token: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      # The versions that tests/interop/install has for the rehearsal.
      - uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: publishing
          create-args: cosign=3.0.4 skopeo=1.22.0 gh=2.102.0 kubernetes-helm=4.2.0
      - uses: actions/download-artifact@v5
        with:
          name: release
          path: dist/release
      - run: npm run release:publish -- --tag "$GITHUB_REF_NAME"
        # A login shell has micromamba's programs on its PATH.
        shell: bash -el {0}
        env:
          GH_TOKEN: ${{ github.token }}
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
          SKARAB_IMAGE_USERNAME: ${{ secrets.SKARAB_IMAGE_USERNAME }}
          SKARAB_IMAGE_PASSWORD: ${{ secrets.SKARAB_IMAGE_PASSWORD }}
          GPG_PRIVATE_KEY: ${{ secrets.GPG_PRIVATE_KEY }}
          GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
          COSIGN_PRIVATE_KEY: ${{ secrets.COSIGN_PRIVATE_KEY }}
          COSIGN_PASSWORD: ${{ secrets.COSIGN_PASSWORD }}
