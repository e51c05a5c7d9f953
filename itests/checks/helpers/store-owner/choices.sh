# shellcheck shell=bash
# The cases of store-owner in which the owner's last backup in a store is not the latest data. The script must have sourced sites.sh.

offers() { status_has 1 "e2d restore $1" >/dev/null 2>&1 || fail "the status does not offer $2"; } # ID of a backup, what it is

case_later-data() {
  local before
  use_store directory 1
  start_production
  cut_power 1
  cp -a "$work/data1" "$work/copy"
  start 'production serves again' 1
  await 'it takes a write' ctl 1 put whose 'before the revert'
  make_backup 1
  before=$backup
  cut_power 1
  wipe 1
  mv "$work/copy" "$work/data1"
  launch 1
  step 'it alerts on an old copy of its disk' alerted 1
  await 'it takes a write' ctl 1 put whose 'after the revert'
  make_backup 1
  step 'its backup is marked' says "$backup.*(diverged)" e2d 1 snapshot list

  cut_power 1
  wipe 1
  launch 1
  step 'the empty node waits for a choice' waits_in restore-choice 1
  offers "$before" 'the state before the revert'
  offers "$backup" 'the state after the revert'
  step 'the operator chooses the later state' e2d_confirmed 1 restore "$backup"
  poll=0.5 step 'the node restores it' serve 1
  holds 1 'after the revert'
}

has_moved_to() { jq -en --arg url "$1" 'input | debug | .movedTo == $url' "$store/backups/etcd.snapshot.history/owner.json"; } # URL

has_forgotten() { jq -en --arg path "$2" 'input | .stores | keys | map(contains($path)) == [false]' "$work/data$1/e2d/owned-stores.json"; } # node, path

case_left-store() {
  local new=$store/new url=file://$store/new/backups/etcd.snapshot n
  use_store directory 3
  mkdir -p "$new/backups"
  start_production
  for n in 1 2 3; do await "node $n has owned the store" test -s "$work/data$n/e2d/owned-stores.json"; done
  linked=yes group 1 2 3
  for n in 1 2 3; do poll=1 await "node $n uses another URL of the same store" has_forgotten "$n" "$store"; done
  patience=30 poll=1 step 'that store does not count as left' has_moved_to ''

  store=$new group 1 2 3
  store=$new/backups poll=0.5 step 'production is backed up in a new store' backed_up
  patience=30 poll=0.5 step 'the old store names the new one' has_moved_to "$url"
  step 'a later write is backed up' back_up 1 moved

  wipe 1 2 3
  group 1 2 3
  launch 1 2 3
  step 'empty nodes with the old URL wait for a choice' waits_in restore-choice 1
  patience=10 step 'they name the new URL' status_has 1 "$url"
  store=$new group 1 2 3
  poll=0.5 step 'they restore with the new URL' serve 1 2 3
  holds 1 moved
}
