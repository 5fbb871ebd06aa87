name: Debian sources
description: Lets an Ubuntu runner download the Debian 12 packages of which the images are made.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        sudo apt-get update -qq
        sudo apt-get install -y -qq debian-archive-keyring
        docker run --rm debian:12 apt-get indextargets --no-release-info --format "\$(REPO_URI) \$(RELEASE) \$(COMPONENT)" |
          sort -u | sed 's|^|deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] |' > "$RUNNER_TEMP/debian.list"
        echo "SKARAB_APT_SOURCES=$RUNNER_TEMP/debian.list" >> "$GITHUB_ENV"
