#!/bin/bash
# Stands in for the programs in /opt/path, which are links to this file. The tests call some of them several times a
# second, so those start no JVM.
case ${0##*/} in
  # The tests find a process by its main class, so Skarab is listed as kafka.Kafka.
  jcmd | jps)
    ps -ww -eo pid=,args= | awk '$2 ~ /(java|node)$/ {
      for (i = 3; i <= NF; i++) {
        if ($i == "kafka-server-start") $i = "kafka.Kafka"
        if ($i ~ /^(org\.apache\.)?kafka\./) { print $1, $i; break }
      }
    }' ;;
  java) if [ "$1" = -version ]; then cat /opt/java-version; else exec "$JAVA_HOME/bin/java" "$@"; fi ;;
  keytool) exec "$JAVA_HOME/bin/keytool" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC "$@" ;;
  # nc -z HOST PORT
  nc) exec 2>/dev/null 3<>"/dev/tcp/$2/$3" ;;
  # Commands run as root, but cannot override the permissions with which a test has made a disk fail.
  sudo)
    [ "$1" != rm ] || chmod -R u+w /mnt
    exec "$@" ;;
esac
