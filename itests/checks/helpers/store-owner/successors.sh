# shellcheck shell=bash
# The cases of store-owner in which production is lost and restored. The script must have sourced sites.sh.

fail_over() {
  cut_power "${east[@]}"
  start 'the other site restores production' "${west[@]}"
  holds 4 production
  step 'the successor is backed up' back_up 4 successor
}

case_sites() {
  use_store directory 3
  start_production
  add_site west 4 5 6
  launch 4 5 6
  step 'a second group restores nothing, and names the choices' refuse 'snapshot.restoreFrom' 4 5 6
  cut_power 4 5 6
  # Nodes that have heard the owner answer would wait for "e2d takeover".
  wipe 4 5 6
  fail_over
  launch 1 2 3
  step 'the former site returns, and starts no etcd' refuse "$replaced" 1 2 3

  switch_off 1 2 3 4 5 6
  plug_into west 3
  sed -i "s/initialPeers: .*/initialPeers: [$(seq -s ', ' -f "'$node_net.%g:$gossip'" 3 6)]}/" "$work"/node[3-6].yaml
  launch 3
  start 'the owner starts beside a stale machine' 4 5 6

  wipe 3 4 5 6
  group 4 5 6
  start 'a total loss at the same addresses is restored' 4 5 6
  holds 4 successor
  ! grep "$question" "$work"/appliance[4-6].log || fail 'the nodes have asked, although all were back empty'
}

bookmarked() { has_started 1 && [ "$(sed -n 4p "$work/data1/e2d/owner.bookmark")" = "$(owner_record | base64 -w 0)" ]; }

return_under_writes() {
  local client_loop
  until listens 1 && ctl 1 put whose replaced; do pause 0.01; done >"$work/acknowledged" 2>/dev/null &
  client_loop=$!
  pids+=("$client_loop")
  launch 1
  step 'the former node returns, and starts no etcd' refuse "$replaced" 1
  logged 1 'not started first: .* has changed' || fail 'the launcher has not compared the record'
  [ ! -s "$work/acknowledged" ] || fail 'the replaced cluster has taken a write'
  end "$client_loop"
}

case_takeover() {
  use_store s3 1
  start_production
  step 'the node saves the record' bookmarked
  switch_off 1
  cp -a "$work/data1/member" "$work/older"
  add_site west 4
  fail_over
  cut_power 4
  return_under_writes
  pause 45
  step "the successor's silence does not change that" refuse "$replaced" 1
  step 'the status names the command' status_has 1 'e2d takeover'
  e2d_confirmed 1 takeover
  step 'the former node serves after the command' back_up 1 ordered
  launch 4
  step 'now the other one starts no etcd' refuse "$replaced" 4

  switch_off 1 4
  rm -r "$work/data1/member"
  mv "$work/older" "$work/data1/member"
  launch 1
  step 'a cluster whose disk was put back alerts' alerted 1
  e2d_confirmed 1 restore "$({ e2d 1 status || true; } | grep -m 1 -oP 'e2d restore \K[^;]+')"
  step 'what was stored before is restored' e2d 1 health
  holds 1 ordered

  # The steps of the manual that move the new data to the old machines.
  step 'it is backed up' back_up 1 moved
  cut_power 1
  wipe 4
  start 'the replaced node is emptied, and restores that' 4
  holds 4 moved
}

discover() { printf "$node_net.%s\n" "$@" >"$work/peers"; } # nodes

case_discovery() {
  local discovery="type: file, matches: {path: $work/peers}"
  use_store directory 1
  discover 1
  start_production
  switch_off 1
  rm "$work/peers"
  start 'a discovery that fails only delays the start' 1
  add_site east 4
  discover 4
  fail_over
  discover 1 4
  launch 1
  step 'the former node hears its successor, and starts no etcd' refuse 'two different clusters' 1
  step 'the successor still serves' takes_write 4

  switch_off 1
  end_node 4 detach
  mv "$store/backups" "$store/lost"
  rm "$work/data1/e2d/owner"
  launch 1
  step "without the store, it finds the successor's etcd" refuse 'peer port answers' 1
  step 'the successor still serves' takes_write 4
}

have_stopped() { ! listens 1 && ! listens 2 && ! listens 3; }

case_late-uplink() {
  local before
  use_store directory 3
  linked=yes start_production
  west=(4)
  add_site west 4
  fail_over
  before=$(pid_of 4 etcd)
  cut_link
  start 'the former site serves without its store' 1 2 3
  await 'it takes a write' ctl 1 put whose stale
  pause 20
  mend_link
  patience=120 poll=1 step 'it stops when it reaches the store' have_stopped
  step 'it says why' status_has 1 "$replaced"
  cut_power 1 2 3
  cut_link
  launch 1 2 3
  step 'it starts no etcd after a reboot without its store' refuse "$replaced" 1 2 3
  mend_link
  holds 4 successor
  [ "$(pid_of 4 etcd)" = "$before" ] || fail 'the successor has stopped serving'
  cut_power 4
  step 'the operator keeps the old data' e2d_confirmed 1 takeover
  step 'all old nodes serve' serve 1 2 3
  holds 1 stale
}

has_stopped() { ! listens "$1"; } # node

# Changes the time of the claim in the store, so that the check need not wait.
backdate_claim() { # minutes
  owner_record | jq -c ".millis -= $1 * 60000" >"$work/backdated"
  owner_record -X PUT --data-binary "@$work/backdated"
}

case_move-back() {
  use_store s3 1
  linked=yes start_production
  add_site west 4
  fail_over
  end_node 4 stop
  backdate_claim 11
  cut_link
  start 'the former node serves without its store' 1
  holds 1 production
  mend_link
  patience=120 poll=1 step 'it stops, although its successor does not answer' has_stopped 1
  step 'it says why' status_has 1 '"code": *"cluster-replaced"'
}

power_cycle() { # what node 1 logs of its start
  cut_power 1
  launch 1
  step "the launcher reports: $1" logged 1 "$1"
  ! grep -r X-Amz-Signature "$work/appliance1.log" "$work/data1/e2d" --exclude owner.bookmark || fail 'the saved URL has leaked'
}

case_early-start() {
  use_store s3 1
  linked=yes start_production
  step 'the node saves the record' bookmarked
  power_cycle 'etcd was started first'
  step 'the node is backed up' back_up 1 production
  step 'the node saves the record again' bookmarked
  e2d 1 report "$work/report.zip"
  unzip -p "$work/report.zip" >"$work/report"
  ! grep -a X-Amz-Signature "$work/report" || fail 'the report has the saved URL'
  cut_link
  relay_to 'EXEC:sleep 600'
  power_cycle 'not started first: the .*store'
  cut_link
  mend_link
  step 'the node starts in the ordinary way' back_up 1 production
  step 'the node saves the record once more' bookmarked
}

# Starts node 1, and sets "took" to the milliseconds until it serves.
time_start() { # what
  local since
  since=$(now)
  start "$1" 1
  took=$(ms_since "$since")
}

case_total-loss() {
  local usual
  use_store directory 1
  start_production
  wipe 1
  time_start 'a total loss without a reboot is restored'
  usual=$took
  holds 1 production
  ! logged 1 "$question" || fail 'the node has asked, although it has not rebooted'
  step 'the restored cluster is backed up' back_up 1 restored
  cut_power 1
  wipe 1
  time_start 'a total loss with a reboot is restored'
  holds 1 restored
  logged 1 "$question" || fail 'the node has not asked, although it has rebooted'
  echo "The restore took $usual ms without a reboot, and $took ms with one."
  [ $((took - usual)) -le 30000 ] || fail 'the question has taken more than 30 s'
}

has_backups() { [ "$(list_backups | wc -l)" -ge "$1" ]; } # count

case_slow-listing() {
  local usual
  use_store s3 1
  linked=yes interval=1s start_production
  start_writer 0.5 ctl 1
  step 'the store has 30 backups' has_backups 30
  stop_writers
  cut_power 1
  linked=yes group 1
  time_start 'the owner starts with a fast store'
  usual=$took
  cut_power 1
  cut_link
  relay_to "EXEC:$top/itests/checks/helpers/store-owner/slow-descriptions $hub $direct"
  time_start 'the owner starts with a slow listing'
  [ $((took - usual)) -le 20000 ] || fail "the start has waited for the listing: $took ms instead of $usual ms"
  add_site west 4
  launch 4
  step 'it answers empty nodes meanwhile' refuse 'snapshot.restoreFrom' 4
  cut_power 4
  wipe 4
  fail_over
  launch 1
  patience=480 poll=10 step 'the replaced cluster starts no etcd' refuse "$replaced" 1
}
