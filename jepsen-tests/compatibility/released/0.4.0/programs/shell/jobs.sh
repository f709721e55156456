#!/bin/sh
# A prefix that needs a revision as its proof, and the check of a dump, written for release 0.4.0.
# The node of node.conf runs in the current folder.
set -u

expect() {
  [ "$2" = "$3" ] && return
  echo "$1: expected '$2', got '$3'"
  exit 1
}
call() { palisade "$@" --timeout 60s; }

call put jobs/a first
call export --prefix jobs/ >dump.jsonl
expect 'an export' 0 $?

call fence protect jobs/ --lock-key leader --require-revision
expect 'a prefix that requires a revision' 0 $?
call put leader me
call txn --if 'value(leader) = me' --then 'put jobs/a second'
expect 'the value after a write with a weak proof' first "$(call get jobs/a --print-value-only)"

call import --dry-run --input-only dump.jsonl
expect 'the check of a dump without a token' 0 $?
