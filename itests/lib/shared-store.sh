# shellcheck shell=bash
# Several clusters at one store, whose kind is this file's argument: directory or s3. The key "whose" tells their data apart.

kind=$1
if [ "$kind" = s3 ]; then
  . "$(dirname "${BASH_SOURCE[0]}")/minio.sh"
else
  . "$(dirname "${BASH_SOURCE[0]}")/nodes.sh"
fi
[[ $kind =~ ^(directory|s3)$ ]] || die 'name the store first: directory or s3'
require socat
store_host=127.0.0.1
direct=$(free_port)
relayed=$(free_port)
relay=
poll=2
ctl_timeout=10s
trap 'cut_link; finish' EXIT

# The nodes up to this number reach the store over a link that can be cut.
linked=0

# Runs a case with an empty store, and removes its nodes.
play() { # function
  say "$1"
  store=$(mktemp -d -p "$work")
  mkdir "$store/backups"
  [ "$kind" = directory ] || start_minio "http://$store_host:$direct" "$store"
  mend_link
  "$1"
  cut_link
  kill_all
  rm -rf "$work"/{data,etcd,alerts}? "$work"/appliance?.log "$work"/{,un}acknowledged
}

mend_link() {
  ln -sfn "$store" "$work/link"
  relay_to "TCP:$store_host:$direct"
}

relay_to() { # address for socat
  setsid socat "TCP-LISTEN:$relayed,bind=$store_host,fork,reuseaddr" "$1" 2>/dev/null &
  relay=$!
}

cut_link() {
  ln -sfn /dev/null "$work/link"
  [ -z "$relay" ] || { kill -- "-$relay" && wait "$relay"; } || true
  relay=
}

# $interval and $retention replace snapshot.interval and snapshot.keep.
store_lines() { # node
  local folder=$store port=$direct settings="interval: ${interval:-auto}${retention:+, keep: $retention}"
  [ "$1" -gt "$linked" ] || folder=$work/link port=$relayed
  if [ "$kind" = s3 ]; then
    echo "snapshot: {file: 's3://backups/etcd.snapshot', $settings, s3: {endpoint: 'http://$store_host:$port', pathStyle: true}}"
  else
    backups "$settings" "$folder/backups"
  fi
  echo "alerts: {after: 1s, command: 'echo \$ALERT_SUMMARY >>$work/alerts$1'}"
}

group() { # nodes
  local n peers
  peers=$(printf "'$node_net.%s:$gossip'," "$@")
  for n; do configure_node "$n" $# "name: n$n" "discovery: {initialPeers: [${peers%,}]}" "$(store_lines "$n")"; done
}

forget() { mapfile -t pids < <(printf '%s\n' "${pids[@]}" | grep -vxF "$1"); } # pid

end() { kill_now "$1" && forget "$1"; } # pid

switch_off() { # nodes
  local n
  for n; do end "$(pid_of "$n" appliance)"; done
  for n; do [ ! -f "$work/data$n/e2d/etcd.pid" ] || { kill_now "$(pid_of "$n" etcd)" && rm "$work/data$n/e2d/etcd.pid"; }; done
}

holds() { [ "$(ctl "$1" get whose --print-value-only)" = "$2" ] || fail "node $1 lacks the data of $2"; } # node, value

back_up() { ctl "$1" put whose "$2" && e2d "$1" snapshot; } # node, value

alerted() { ! e2d "$1" health && grep 'two histories' "$work/alerts$1"; } # node

refuse() { # words, nodes
  local n
  for n in "${@:2}"; do
    if grep -q 'e2d-etcd-log.*serving client\|started first, as' "$work/appliance$n.log" || listens "$n"; then
      fail "node $n has started its etcd"
    fi
  done
  for n in "${@:2}"; do status_has "$n" "$1" || return; done
}
