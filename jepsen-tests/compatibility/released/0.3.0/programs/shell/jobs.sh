#!/bin/sh
# Transactions, a rewind and a file for etcd, written for release 0.3.0. The node of node.conf runs
# in the current folder.
# shellcheck disable=SC2016 # the command under the lock expands its variables
set -u

expect() {
  [ "$2" = "$3" ] && return
  echo "$1: expected '$2', got '$3'"
  exit 1
}
call() { palisade "$@" --timeout 60s; }
number() { sed -n "s/.*\"$1\": *\([0-9]*\).*/\1/p" | head -n 1; }

palisade lock --timeout 60s --ttl 60s report -- sh -c '
  palisade txn --if "live($PALISADE_FENCE)" --then "put jobs/b early" --timeout 60s'
expect 'a transaction under a lock' 0 $?

token=$(call txn --if 'free(invoice)' --then 'grant invoice --holder first' -o json | number token)
finish() {
  call txn --if "live(invoice:$token)" \
    --then "if value(jobs/b) = early; then put jobs/a sent; end; release invoice:$token"
}
finish
expect 'a write with a release' 0 $?
finish
expect 'its repetition' 3 $?
expect 'the oldest job' early "$(call get jobs/ --prefix --sort-by create --limit 1 --print-value-only)"

mistake=$(call txn --then 'put jobs/a wrong; put jobs/ab kept' -o json | number revision)
call rewind --exact --at-revision $((mistake - 1)) jobs/a --yes
expect 'the rewind of one key' 'sent kept' "$(call get jobs/a --prefix --print-value-only | xargs)"

head -c 2000000 /dev/zero >large
call put large --file large
expect 'a value within max-request-bytes' 0 $?

call snapshot to-etcd etcd.db && call snapshot verify etcd.db
expect 'a snapshot for etcd' 0 $?
