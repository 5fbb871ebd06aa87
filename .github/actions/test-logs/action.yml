name: Test logs
description: Uploads the logs of the test files that have failed.
runs:
  using: composite
  steps:
    - uses: actions/upload-artifact@v4
      with:
        name: logs-${{ github.job }}-${{ strategy.job-index }}
        path: .cache/test-logs
        include-hidden-files: true
        if-no-files-found: ignore
