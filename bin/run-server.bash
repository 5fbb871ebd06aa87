# The scripts that start a server source this file. It is not a program.
#
#   run_server COMMAND LOG OUT [-daemon] ARGUMENT…
#
# With -daemon, the command of skarab runs in the background and logs to $LOG_DIR/LOG (LOG_DIR: logs beside bin, unless
# set). Anything else that it prints, such as the reason of a crash, is in OUT, and that of the three runs before in
# OUT.1 to OUT.3.
run_server() {
  local here command=$1 log=$2 out=$3
  here=$(dirname "${BASH_SOURCE[0]}")
  shift 3
  [ "${1:-}" = -daemon ] || exec "$here/skarab" "$command" "$@"
  shift
  local log_dir=${LOG_DIR:-$here/../logs} age older
  mkdir -p "$log_dir"
  for age in 2 1 0; do
    older=$log_dir/$out$([ $age = 0 ] || echo .$age)
    [ ! -f "$older" ] || mv "$older" "$log_dir/$out.$((age + 1))"
  done
  export SKARAB_LOG_FILE=${SKARAB_LOG_FILE:-$log_dir/$log}
  nohup "$here/skarab" "$command" "$@" >"$log_dir/$out" 2>&1 </dev/null &
}
