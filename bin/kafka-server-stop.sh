#!/usr/bin/env bash
# Stands in for Kafka's kafka-server-stop.sh: [--process-role=broker|controller] [--node-id=N] Sends SIGTERM, or
# $SIGNAL, to the nodes on this machine that kafka-server-start.sh has started: all of them, or those with this role, or
# with this ID.
set -euo pipefail
role= id=
for argument in "$@"; do
  case $argument in
    --process-role=*) role=${argument#*=} ;;
    --node-id=*) id=${argument#*=} ;;
    *) echo "Usage: kafka-server-stop.sh [--process-role=broker|controller] [--node-id=N]" >&2; exit 1 ;;
  esac
done
if [ -n "$role" ] && [ -n "$id" ]; then
  echo "--process-role is ignored, because --node-id takes precedence"
  role=
fi

# Prints a property of a node: PID NAME SERVER.PROPERTIES [--override property=value]*
property() {
  local pid=$1 name=$2 file=$3
  shift 3
  case $file in /*) ;; *) file=$(readlink "/proc/$pid/cwd")/$file ;; esac
  { cat "$file"; printf '\n'; printf '%s\n' "${@#--override=}"; } | sed -n "s/^[[:blank:]]*${name//./\\.}[[:blank:]]*[=:][[:blank:]]*//p" | tail -n 1 | tr -d '[:blank:]\r'
}

# A node is Node.js with the bundle or the sources, the single executable, or a link to that. BusyBox's ps prints the
# name of its thread first, in braces.
directory='([^ ]*/|/([^ ]| [^/-])*/)?'
nodes="/(skarab\.mjs|main\.ts) kafka-server-start |^ *[0-9]+ (${directory}skarab kafka-server-start|([^ ]*/)?kafka-server-start\.sh) "
# The node of a container has no file in which to look up its role and ID.
[ -n "$role$id" ] || nodes+="|^ *[0-9]+ /opt/kafka/bin/skarab container$"
found=()
while read -r pid arguments; do
  arguments=${arguments#*kafka-server-start}
  read -ra words <<<"${arguments#* }"
  if [ -n "$role" ]; then
    case ,$(property "$pid" process.roles "${words[@]}"), in *",$role,"*) ;; *) continue ;; esac
  fi
  [ -z "$id" ] || [ "$(property "$pid" node.id "${words[@]}")" = "$id" ] || continue
  found+=("$pid")
done < <(ps axww -o pid=,args= | sed -E 's/^( *[0-9]+ )\{[^}]*\} /\1/' | grep -E "$nodes" | grep -v grep)
[ ${#found[@]} -gt 0 ] || { echo "No kafka server to stop"; exit 1; }
kill -s "${SIGNAL:-TERM}" "${found[@]}"
