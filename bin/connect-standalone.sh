#!/usr/bin/env bash
# Stands in for Kafka's connect-standalone.sh: [-daemon] connect-standalone.properties
# [connector.properties|connector.json]…
set -euo pipefail
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/run-server.bash"
run_server connect-standalone connect.log connectStandalone.out "$@"
