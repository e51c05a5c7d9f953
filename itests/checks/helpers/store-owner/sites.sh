# shellcheck shell=bash
# Two sites that cannot reach each other, and one store. Production runs in the east. The key "whose" tells the clusters' data apart.

. "$(dirname "${BASH_SOURCE[0]}")/../../../lib/minio.sh"
. "$(dirname "${BASH_SOURCE[0]}")/../../../lib/machines.sh"
require jq perl socat unzip
direct=$(free_port)
relayed=$(free_port)
relay=
poll=3
ctl_timeout=10s
replaced='has replaced this one'
question='to answer through the store'
trap 'cut_link; finish' EXIT

# Begins a case.
use_store() { # directory or s3, size of each site's cluster
  kind=$1 node_net=10.0.0 machines=()
  mapfile -t east < <(seq "$2")
  mapfile -t west < <(seq 4 $(($2 + 3)))
  rm -f "$work"/alerts?
  mkdir "$store/backups"
  [ "$kind" = directory ] || start_minio "http://$hub:$direct" "$store"
  cut_link
  mend_link
}

mend_link() {
  ln -sfn "$store" "$work/link"
  relay_to "TCP:$hub:$direct"
}

relay_to() { # address for socat
  setsid socat "TCP-LISTEN:$relayed,bind=$hub,fork,reuseaddr" "$1" 2>/dev/null &
  relay=$!
}

cut_link() {
  ln -sfn /dev/null "$work/link"
  [ -z "$relay" ] || { kill -- "-$relay" && wait "$relay"; } || true
  relay=
}

# $interval and $retention replace snapshot.interval and snapshot.keep. With $linked, the node uses the link that can be cut.
store_lines() { # node
  local folder=$store port=$direct settings="interval: ${interval:-auto}${retention:+, keep: $retention}"
  [ -z "${linked:-}" ] || folder=$work/link port=$relayed
  if [ "$kind" = s3 ]; then
    echo "snapshot: {file: 's3://backups/etcd.snapshot', $settings, s3: {endpoint: 'http://$hub:$port', pathStyle: true}}"
  else
    backups "$settings" "$folder/backups"
  fi
  echo "alerts: {after: 1s, command: 'echo \$ALERT_SUMMARY >>$work/alerts$1'}"
}

# $discovery replaces the list of the group's nodes.
group() { # nodes
  local n peers
  peers=$(printf "'$node_net.%s:$gossip'," "$@")
  for n; do configure_node "$n" $# "name: n$n" "discovery: {${discovery:-initialPeers: [${peers%,}]}}" "$(store_lines "$n")"; done
}

add_site() { # name, nodes
  local n
  for n in "${@:2}"; do add_machine "$n" "$n"; done
  plug_into "$@"
  group "${@:2}"
}

start() { # what, nodes
  launch "${@:2}"
  poll=0.5 step "$1" serve "${@:2}"
}

cut_power() { # nodes
  local n
  switch_off "$@"
  for n; do new_boot_id "$n"; done
}

holds() { has_value "$1" whose "$2" || fail "node $1 lacks the data of $2"; } # node, value

back_up() { ctl "$1" put whose "$2" && e2d "$1" snapshot; } # node, value

alerted() { grep 'two histories' "$work/alerts$1" && ! e2d "$1" health; } # node

refuse() { # words, nodes
  local n
  for n in "${@:2}"; do
    if logged "$n" 'e2d-etcd-log.*serving client\|started first, as' || listens "$n"; then fail "node $n has started its etcd"; fi
  done
  for n in "${@:2}"; do status_has "$n" "$1" || return; done
}

waits_in() { refuse "\"code\": *\"$1\"" "${@:2}"; } # code, nodes

start_production() {
  add_site east "${east[@]}"
  start 'production serves' "${east[@]}"
  step 'it is backed up' back_up 1 production
}

# MinIO has a directory for each object.
list_backups() { find "$store/backups" -path '*.history/*' -name '2*.db*' -printf '%f\n' | sort; }

owner_record() { signed "$@" "http://$hub:$direct/backups/etcd.snapshot.history/owner.json"; } # arguments of curl
