name: Toolchains
description: Installs the languages and package managers with which the tests install their software. Needs sudo, not root.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v5
      with:
        node-version: 26
        cache: npm
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 17
        cache: maven
    - uses: actions/setup-go@v6
      with:
        go-version-file: tests/interop/go/go.mod
        cache-dependency-path: tests/interop/go/go.sum
    - uses: actions/setup-python@v6
      with:
        python-version: "3.11"
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
