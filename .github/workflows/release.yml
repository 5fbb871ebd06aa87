# Untested: actionlint checks this file, but the steps after the gate have not run on a runner or without root.
# It needs the secret NPM_TOKEN in the environment `release`.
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
      - run: npm run pack
      # After pack, which empties dist.
      - run: npm run release
      - name: Check that the tag is the version of skarab, and take its notes
        run: |
          test -f "dist/npm/skarab-${GITHUB_REF_NAME#v}.tgz"
          node tools/release/version.ts --notes "${GITHUB_REF_NAME#v}" > dist/npm/notes.md
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: dist/npm
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: dist/release
          compression-level: 0
  # A job of its own, so that no dependency and no test runs beside the token.
  publish:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: release
    permissions:
      contents: write
    steps:
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/download-artifact@v5
        with:
          name: packages
      - uses: actions/download-artifact@v5
        with:
          name: release
          path: release
      - name: Publish the versions that npm does not have yet
        env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          registry=$(npm config get registry)
          npm config set "${registry#https:}:_authToken" "$NPM_TOKEN"
          for tarball in ./*.tgz; do
            package=$(tar -xOf "$tarball" package/package.json | jq -r '.name + "@" + .version')
            if [ -z "$(npm view "$package" version 2>/dev/null)" ]; then npm publish "$tarball" --access public; fi
          done
      - env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" ./*.tgz release/* --repo "$GITHUB_REPOSITORY" --notes-file notes.md
