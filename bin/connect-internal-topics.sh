#!/usr/bin/env bash
# Stands in for Kafka's connect-internal-topics.sh: create --worker-config FILE
exec "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/skarab" connect-internal-topics "$@"
