#!/bin/sh
# Jobs under locks, written for release 0.2.0. The node of node.conf runs in the current folder.
# shellcheck disable=SC2016 # the commands under the locks expand their variables
set -u

expect() {
  [ "$2" = "$3" ] && return
  echo "$1: expected '$2', got '$3'"
  exit 1
}
locked() { palisade lock --timeout 60s --ttl 60s "$@"; }
service() { if [ -e "/proc/$(cat pid)/exe" ]; then echo runs; else echo ended; fi; }
start='nohup sleep 300 >/dev/null 2>&1 & echo $! >pid'

expect 'the folder' "$HOME/palisade data/log" "$(echo "$HOME"/*/log)"

umask 027
DAY=monday locked report -- sh -c '
  echo "$DAY $(umask) ${PALISADE_CLUSTER:+identity}" >&7
  palisade put report "$DAY" --fence "$PALISADE_FENCE" --timeout 60s || exit
  kill -s TERM $$' 7>inherited
expect 'the exit code after SIGTERM' 143 $?
expect 'what the command inherits' 'monday 0027 identity' "$(cat inherited)"

locked deploy -- sh -c "$start" 2>said
expect 'the exit code of the deployment' 0 $?
expect 'a process that is left behind' ended "$(service)"
expect 'lines that name the flag' 1 "$(grep -c -e --allow-detached said)"

locked deploy --allow-detached -- sh -c "$start"
expect 'the exit code with --allow-detached' 0 $?
expect 'the service' runs "$(service)"
kill "$(cat pid)"
