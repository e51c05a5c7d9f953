# shellcheck shell=bash
# The cases of store-owner in which another cluster runs beside production. The script must have sourced sites.sh.

short='{changes: 1s, all: 1s, hourly: 1s, daily: 1s, atLeast: 1}'

require_backups() { ! grep -vxFf <(list_backups) <<<"$1" || fail 'these backups of production were deleted'; } # earlier list

deletes_own_backup() { back_up 4 test && grep -vxFf <(list_backups) <<<"$1"; } # earlier list

# The last write of production is only among the recorded changes.
lose_production() {
  await 'production takes a write' ctl 1 put whose 'production, later'
  cluster=("${east[@]}")
  step "production's last write is stored" on_any_node stored
  cut_power "${east[@]}"
  wipe "${east[@]}"
}

restore_production() { # its backups before the loss
  start 'production is restored' "${east[@]}"
  holds 1 'production, later'
  require_backups "$1"
}

# The node has production's configuration, host name and IP address, in a network of its own.
refuse_lookalike() { # node, what it is
  sed "s|/data1\$|/data$1|" "$work/node1.yaml" >"$work/node$1.yaml"
  plug_into "copy$1" "$1"
  launch "$1"
  step "$2 restores nothing" refuse 'snapshot.restoreFrom' "$1"
  switch_off "$1"
}

case_neighbours() {
  local before
  use_store directory 1
  start_production
  add_machine 5 1 5
  cp "$work/boot1" "$work/boot5"
  refuse_lookalike 5 'a twin with another network card'
  add_machine 6 1
  refuse_lookalike 6 'the same container on a second host'

  step 'production is backed up again' back_up 1 'production, again'
  before=$(list_backups)
  add_site west 4
  sed -i '/^snapshot:/d' "$work/node4.yaml"
  start 'a test cluster serves without a store' 4
  retention=$short group 4
  step "it is backed up in production's store" back_up 4 test
  step 'its retention deletes a backup' deletes_own_backup "$(list_backups)"
  require_backups "$before"
  step 'it alerts' alerted 4
  lose_production
  step 'the test cluster makes the newest backup' back_up 4 test
  cut_power 4
  restore_production "$before"
}

case_test-node() {
  local -x E2D_HEALTH_CHECK_TIMEOUT=10s
  use_store directory 1
  start_production
  add_site west 4
  launch 4
  step 'a test node restores nothing' waits_in store-conflict 4
  end_node 1 stop
  cut_power 4
  launch 4
  step 'it restarts while production is stopped' logged 4 ' ms after exec'
  # This is longer than the timeout and the 25 s that an owner has to answer.
  pause 45
  step "production's silence does not free the store" waits_in store-conflict 4
  start 'production starts without a command' 1
  step 'it is backed up' back_up 1 'production, later'
  end_node 1 stop
  step 'the operator gives the store to the test node' e2d_confirmed 4 takeover
  poll=0.5 step 'the test node restores' serve 4
  holds 4 'production, later'
}

case_cut-off() {
  local before
  use_store s3 1
  linked=yes start_production
  before=$(pid_of 1 etcd)
  start_writer 1 ctl 1
  cut_link
  add_site west 4
  start 'a test cluster is restored while production is cut off' 4
  step 'it is backed up' back_up 4 test
  mend_link
  step 'production alerts' alerted 1
  step 'the test cluster alerts' alerted 4
  switch_off 4
  poll=4 step 'production has its store back' e2d 1 health
  owner_record -X PUT --data-binary '{"owner": {"clus'
  step 'a damaged record stops no backup' back_up 1 again
  stop_writers
  [[ $(pid_of 1 etcd) == "$before" && ! -s $work/unacknowledged ]] || fail 'production has stopped serving'
  step 'the last write is stored' e2d 1 snapshot
  wipe 1
  start "production's data is what a restore brings back" 1
  require_writes ctl 1
}

case_clone() {
  local n before
  use_store s3 3
  start_production
  cut_power 1 2 3
  retention=$short add_site west 4 5 6
  for n in 1 2 3; do
    cp -a "$work/data$n" "$work/data$((n + 3))"
    sed -i "s/^name: .*/name: n$n/" "$work/node$((n + 3)).yaml"
  done
  before=$(list_backups)
  start 'production serves again' 1 2 3
  start 'the clone serves' 4 5 6
  for n in {1..10}; do await 'the clone takes a write' ctl 4 put whose "clone $n"; done
  step 'the clone warns' status_has 4 'two histories'
  ! e2d 4 health || fail 'the clone is healthy'
  step 'it does not call its writes safe' says 'nothing for certain: the store holds two histories' e2d 4 status
  step 'production warns' status_has 1 'may be a clone'
  step 'the clone is backed up' back_up 4 clone

  lose_production
  cut_power 4 5 6
  start 'the clone restarts while production is down' 4 5 6
  step 'it makes the newest backup' back_up 4 'clone, later'
  restore_production "$before"
  step "the clone's backups are marked" says '(diverged)' e2d 1 snapshot list
}

refuses_recovery() { # flags
  local answer
  answer=$(e2d 3 recover --from n3 "$@" 2>&1) || true
  [[ $answer != *--confirm* ]] || fail "the cut-off node offers a plan: $answer"
  echo "$answer"
  [[ $answer == *'a member has answered through the backup store'* ]]
}

case_recover() {
  use_store directory 3
  start_production
  plug_into alone 3
  step 'the cut-off node has no quorum' status_has 3 'no quorum'
  step 'it refuses a recovery' refuses_recovery
  step 'it refuses one without a backup too' refuses_recovery --without-backup
  cut_power 1 2
  step 'it recovers when the majority is lost' e2d_confirmed 3 recover --from n3
  step 'the recovered cluster is backed up' back_up 3 recovered
  cut_power 3
  add_site west 4
  start 'its data is what a restore brings back' 4
  holds 4 recovered
}
