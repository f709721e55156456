#!/bin/sh
# Jobs under both kinds of lock, transactions, a rewind and a dump, written for release 0.5.0. The
# node of node.conf runs in the current folder.
# shellcheck disable=SC2016 # the commands under the locks expand their variables
set -u

expect() {
  [ "$2" = "$3" ] && return
  echo "$1: expected '$2', got '$3'"
  exit 1
}
call() { palisade "$@" --timeout 60s; }
locked() { palisade lock --timeout 60s --ttl 60s "$@"; }
number() { sed -n "s/.*\"$1\": *\([0-9]*\).*/\1/p" | head -n 1; }

expect 'the folder' "$HOME/palisade data/log" "$(echo "$HOME"/*/log)"

echo monday | locked report --wait 2m --holder cron -- sh -c '
  read -r day
  echo "$PALISADE_FENCE" >fence
  palisade put report "$day" --fence "$PALISADE_FENCE" --timeout 60s || exit
  palisade lock report --no-wait --timeout 60s -- true
  echo $? >rival
  exit 42'
expect 'the exit code of the command' 42 $?
expect 'the exit code of a rival' 6 "$(cat rival)"
call put report late --fence "$(cat fence)"
expect 'the exit code of a late write' 6 $?
expect 'the report' monday "$(call get report)"

call fence protect payroll/ --lock-key locks/payroll --require-revision
expect 'a prefix that requires a revision' 0 $?
locked --etcd locks/payroll -- sh -c '
  palisade put payroll/today "42 rows" --fence "$PALISADE_FENCE" --timeout 60s'
expect 'a write under an etcd lock' 0 $?
call put payroll/today unguarded
expect 'the value after a write without a proof' '42 rows' "$(call get payroll/today)"

token=$(call txn --if 'free(invoice)' --then 'grant invoice --holder first' -o json | number token)
finish() { call txn --if "live(invoice:$token)" --then "put jobs/a sent; release invoice:$token"; }
finish
expect 'a write with a release' 0 $?
finish
expect 'its repetition' 3 $?

before=$(call put jobs/b early -o json | number revision)
call txn --then 'put jobs/a wrong; put jobs/ab kept'
call rewind --exact --at-revision "$before" jobs/a --yes
expect 'the rewind of one key' 'sent kept' "$(call get jobs/a --prefix --print-value-only | xargs)"

call export --prefix jobs/ >dump.jsonl && call del jobs/ --prefix && call import dump.jsonl
expect 'an import of an export' 'sent kept early' "$(call get jobs/ --prefix --print-value-only | xargs)"

call snapshot to-etcd etcd.db && call snapshot verify etcd.db
expect 'a snapshot for etcd' 0 $?
