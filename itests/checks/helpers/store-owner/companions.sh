# shellcheck shell=bash
# The cases of store-owner with companions, which run on loopback beside their etcds. The script must have sourced sites.sh.

use_loopback() {
  use_store directory 1
  node_net=127.0.0
}

run_etcd() { # member, token, members of its first cluster with commas between them, further flags
  launch_etcd "$1" "${3:-$1}" --initial-cluster-token "$2" "${@:4}"
  poll=0.2 await "etcd $1 serves" serve "$1"
}

wipe_etcd() { end "${plain[$1]}" && rm -r "$work/etcd$1"; } # member

restore_export() { # member, token
  restore_etcd "$1" "$1" "$work/export.db" --initial-cluster-token "$2"
  run_etcd "$1" "$2"
}

companion() { # node
  configure_companion "$1" "endpoints: ['$(urls "$1")']" "$(store_lines "$1")"
  launch "$1"
}

exports() { # node, value
  rm -f "$work/export.db"
  e2d "$1" snapshot export --file "$work/export.db" >"$work/exported" 2>&1 || fail "node $1 exports nothing: $(<"$work/exported")"
  restore_export 9 look
  holds 9 "$2"
  wipe_etcd 9
}

exports_nothing() { ! e2d "$1" snapshot export --file "$work/other.db" || fail "node $1 has exported another cluster's data"; } # node

case_strangers() {
  use_loopback
  run_etcd 1 production
  companion 1
  step 'production is backed up' back_up 1 production
  run_etcd 2 other
  companion 2
  step 'another cluster is backed up beside it' back_up 2 other
  step 'its companion alerts' alerted 2
  exports_nothing 2
  switch_off 2
  wipe_etcd 2
  exports_nothing 2
  exports 1 production
  restore_export 3 rehearsal
  companion 3
  step 'a rehearsal is backed up beside it' back_up 3 rehearsal
  step 'its companion alerts' alerted 3
  exports_nothing 3
  exports 1 production
}

case_emptied() {
  local n
  use_loopback
  run_etcd 1 first
  for n in 2 3; do
    await "member $n is added" ctl 1 member add "n$n" --peer-urls "$(peer_url "$n")"
    run_etcd "$n" first "$(seq -s , "$n")" --initial-cluster-state existing
  done
  companion 1
  companion 2
  step 'the cluster is backed up' back_up 1 living
  wipe 1
  await 'the first member is removed' ctl 2 member remove "$(printf %x "$(ctl 1 endpoint status -w fields | field MemberID)")"
  wipe_etcd 1
  run_etcd 1 first
  companion 1
  step 'the wiped first member has the same ID, and its companion alerts' alerted 1
  for n in {1..40}; do ctl 1 put ahead "$n" >/dev/null; done
  step 'it is backed up at a higher revision' back_up 1 wiped
  step 'so are the members that live' back_up 2 'still living'
  exports 2 'still living'

  switch_off 1
  for n in 1 2 3; do wipe_etcd "$n"; done
  run_etcd 2 second
  step 'an empty cluster with another ID is kept apart' status_has 2 'are marked as diverged'
  step 'it is backed up' back_up 2 empty
  step 'its companion alerts' alerted 2
  exports 2 'still living'
  wipe_etcd 2
  restore_export 2 second
  step 'the restored export has the store without a command' e2d 2 health
  step 'it is backed up' back_up 2 restored
  exports 2 restored
}

case_rollback() {
  local n older=$home/etcd/etcd
  use_loopback
  etcd=$older run_etcd 1 first
  companion 1
  step 'etcd 3.5 is backed up' back_up 1 older
  end "${plain[1]}"
  cp -a "$work/etcd1" "$work/etcd2"
  run_etcd 1 first
  for n in {1..5}; do ctl 1 put upgraded "$n" >/dev/null; done
  step 'the upgraded etcd is backed up' back_up 1 upgraded
  switch_off 1
  wipe_etcd 1
  mv "$work/etcd2" "$work/etcd1"
  etcd=$older run_etcd 1 first
  for n in {1..20}; do ctl 1 put whose "rolled back $n" >/dev/null; done
  companion 1
  step 'the companion alerts after the rollback' alerted 1
  exports 1 upgraded
  step 'the operator accepts the rollback' e2d 1 snapshot --replace-newer
  step 'the companion is healthy again' e2d 1 health
  exports 1 'rolled back 20'
}
