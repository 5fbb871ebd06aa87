#!/usr/bin/env bash
# Stands in for Kafka's connect-mirror-maker.sh: [-daemon] mm2.properties [--clusters CLUSTER…]
# With -daemon it runs in the background and logs to $LOG_DIR/connect.log (LOG_DIR: logs beside bin, unless set). Anything else that it prints is in
# mirrorMaker.out.
set -euo pipefail
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
if [ "${1:-}" = -daemon ]; then
  shift
  log_dir=${LOG_DIR:-$here/../logs}
  mkdir -p "$log_dir"
  export SKARAB_LOG_FILE=${SKARAB_LOG_FILE:-$log_dir/connect.log}
  nohup "$here/skarab" connect-mirror-maker "$@" >"$log_dir/mirrorMaker.out" 2>&1 </dev/null &
  exit 0
fi
exec "$here/skarab" connect-mirror-maker "$@"
