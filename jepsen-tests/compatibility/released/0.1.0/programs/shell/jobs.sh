#!/bin/sh
# Jobs under locks, written for release 0.1.0. The node of node.conf runs in the current folder.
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

expect 'the folder of the later line' this-machine/log "$(echo ./*/log | cut -c3-)"

echo monday | locked report --wait 2m --holder cron -- sh -c '
  read -r day
  echo "$PALISADE_FENCE" >fence
  echo "$PALISADE_TOKEN" >token
  palisade put report "$day" --fence "$PALISADE_FENCE" --timeout 60s || exit
  palisade lock report --no-wait --timeout 60s -- true
  echo $? >rival
  exit 42'
expect 'the exit code of the command' 42 $?
expect 'the exit code of a rival' 6 "$(cat rival)"
expect 'the fence' "report:$(cat token)" "$(cat fence)"
palisade put report late --fence "$(cat fence)" --timeout 60s
expect 'the exit code of a late write' 6 $?
expect 'the report' monday "$(palisade get report --timeout 60s)"

# A busy machine can lose so short a lock, also while it waits for it.
for _ in $(seq 30); do
  palisade lock short --ttl 900ms --wait 2m --timeout 60s -- sh -c 'echo "$PALISADE_TOKEN" >later'
  code=$?
  [ $code = 1 ] || [ $code = 6 ] || break
done
expect 'the exit code under a short lock' 0 $code
expect 'whether tokens rise' 1 $(($(cat later) > $(cat token)))

# The service outlives the lock. A release that ends it must name the flag that keeps it.
locked deploy -o json -- sh -c "$start" 2>said
expect 'the exit code of the deployment' 0 $?
if ! grep -e --allow-detached said; then
  expect 'the service' runs "$(service)"
  kill "$(cat pid)"
fi
