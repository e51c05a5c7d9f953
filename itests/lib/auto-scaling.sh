# shellcheck shell=bash
# An auto scaling group of AWS on the machines of machines.sh, behind HAProxy. moto answers for EC2 and Auto Scaling, behind a player
# that adds the lifecycle from Amazon's guide. No address is used twice, and a dead one drops its packets. The script needs network and
# mount namespaces of its own, and must have fetched moto and MinIO before it entered them.

. "$(dirname "${BASH_SOURCE[0]}")/minio.sh"
. "$top/itests/lib/machines.sh"
. "$top/itests/lib/manual.sh"
. "$top/itests/lib/application.sh"

PATH=$PATH:/usr/sbin
require go haproxy pkill
moto=$("$top/.ci/fetch" moto 5.1.22)
manual=operate/auto-scaling.md
scheme=https client=2379 peer=2380 gossip=7980 web=7981 ctl_timeout=5s
size=3 same_machines=yes
ids=() zones=() spares=() ending=()
unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
export ETCDCTL_CACERT=$work/pki/ca.crt ETCDCTL_CERT=$work/pki/client.crt ETCDCTL_KEY=$work/pki/client.key
endpoints=("AWS_ENDPOINT_URL=http://$hub:8000" "AWS_EC2_METADATA_SERVICE_ENDPOINT=http://$hub:8001")
trap 'end_watch; finish' EXIT

# The instance runs the script in images[N], or else e2d. Linux shares the CPUs between sessions, so each machine gets its own.
images=()
run_node() { # node
  local command=("$home/bin/e2d" run -c "$work/node$1.yaml")
  [ -z "${images[$1]:-}" ] || command=("${images[$1]}" "$work")
  setsid nsenter --target "${machines[$1]}" --net --mount "${command[@]}" &
} >"$work/appliance$1.log" 2>&1

accepts() { true 3<>"/dev/tcp/127.0.0.1/$1"; } # port

start_moto() { # command
  "$@" >"$work/moto.log" 2>&1 &
  pids+=($!)
  await 'moto listens' accepts 5000
}

# From here on, the environment leads to the player.
start_player() { # its options
  CGO_ENABLED=0 go build -C "$top/itests/checks/helpers/group-player" -buildvcs=false -o "$work/player" . || fail 'the player cannot be built'
  "$work/player" -host "$hub" -manual "$top/docs/$manual" "$@" &
  player=$!
  pids+=($!)
  poll=0.2 await 'the player listens' accepts 8002
  unset AWS_REGION AWS_DEFAULT_REGION AWS_EC2_METADATA_DISABLED
  export "${endpoints[@]?}"
}

# The file is that of the manual, with the addresses of these machines.
start_haproxy() { # its host name
  nth_block $manual haproxy 1 >"$work/haproxy.cfg"
  nth_block $manual bash 1 | sed "s/10\.0\.{1,2,3}\.{4\.\.14}/$node_net.{1..20}/" | env -C "$work" bash -e
  haproxy -db -n 200 -f "$work/haproxy.cfg" >"$work/haproxy.log" 2>&1 &
  pids+=($!)
  echo "127.0.0.1 localhost $HOSTNAME $1" >>"$work/hosts"
  [ /etc/hosts -ef "$work/hosts" ] || mount --bind "$work/hosts" /etc/hosts
  etcd_client=("$etcdctl" --endpoints "https://$1:2379")
}

# Follows the manual, and keeps the backups in MinIO. Each instance gets $work/e2d.yaml.
create_group() { # options of the player
  mkdir -p "$store/backups"
  start_minio "http://$hub:9000" "$store"
  export E2D_SNAPSHOT_S3_ENDPOINT=http://$hub:9000 E2D_SNAPSHOT_S3_PATH_STYLE=true
  start_moto env MOTO_EC2_LOAD_DEFAULT_AMIS=false "$moto/moto_server" -H 127.0.0.1 -p 5000
  "$home/bin/e2d" certs init --dir "$work/pki" >/dev/null
  nth_block $manual yaml 1 | sed "s/size: 3/size: $size/" >"$work/e2d.yaml"
  start_player "$@"
  start_haproxy etcd.example.com
}

# Prints the instance's lifecycle.
tell() { http "http://127.0.0.1:8002/$1?id=${ids[$2]}"; } # event of the player, node

are() { # lifecycle, nodes
  local n
  for n in "${@:2}"; do [ "$(tell lifecycle "$n")" = "$1" ] || return; done
}

require_alive() {
  local n
  ! has_ended "$player" || fail 'the player has ended'
  for n in "${!appliances[@]}"; do ! has_ended "${appliances[n]}" || fail "node $n has ended by itself"; done
}

# Like "step", but with a limit that also an attempt in progress must keep.
expect() { # seconds, what, command that succeeds when it is so
  local begin=$SECONDS
  watchdog=require_alive poll=${poll:-1} patience=$1 await "${@:2}"
  ((SECONDS - begin <= $1)) || fail "only after $((SECONDS - begin)) s, and not within $1 s: $2"
  echo "$(date +%T) * $2 after $((SECONDS - begin)) s"
}

# The machine still answers ARP, as the network of AWS does, but sends no packet.
route_nowhere() { on_machine "$2" sh -ec "ip route $1 blackhole $node_net.0/25; ip route $1 blackhole $node_net.128/25"; } # add or del, node

# Creates an instance in each zone, and leaves their nodes in "new".
create_instances() { # zones
  local zone n
  new=()
  for zone; do
    n=$((${#ids[@]} + 1))
    zones[n]=$zone
    ids[n]=$(http "http://127.0.0.1:8002/create?address=$node_net.$n&zone=$zone")
    { sed "s,/etc/e2d,$work,g; s,/var/lib/e2d,$work/data$n,g" "$work/e2d.yaml"; echo "name: $zone$n"; } >"$work/node$n.yaml"
    [ -z "${in_memory:-}" ] || mount --mkdir -t tmpfs -o mode=700 tmpfs "$work/data$n"
    add_machine "$n" "$n"
    plug_into vpc "$n"
    new+=("$n")
  done
}

boot() { # nodes
  local n
  launch "$@"
  for n; do tell booted "$n" >/dev/null; done
}

# Does not wait for the hooks.
launch_instances() { # zones
  create_instances "$@"
  pause 2
  boot "${new[@]}"
}

# Returns at once. Without a hook, the notice comes at the same moment as SIGTERM. e2d.service allows 100 s for the stop.
terminate_instances() { # nodes
  local n pid
  for n; do
    pid=${appliances[n]}
    unset 'appliances[n]'
    ending[n]=$pid
    {
      tell terminate "$n"
      kill "$pid"
      timeout 100 tail --pid "$pid" -s 0.2 -f /dev/null
      route_nowhere add "$n"
      rm -rf "$work/data$n"/*
      tell terminated "$n"
    } >/dev/null &
  done
}

await_terminations() {
  local pid
  expect 240 "the instances ${!ending[*]} are terminated" are Terminated "${!ending[@]}"
  for pid in "${ending[@]}"; do forget "$pid"; done
  ending=()
}

# The network goes first, so that nobody is told of closed connections.
cut_power() { # nodes
  local n
  for n; do route_nowhere add "$n"; done
  switch_off "$@"
}

restore_power() { # nodes
  local n
  for n; do route_nowhere del "$n" && new_boot_id "$n"; done
}

kill_instances() { # nodes
  local n
  cut_power "$@"
  for n; do tell terminated "$n" >/dev/null; done
}

# Replaces one instance after the other. The group waits only for the new one, and not for the old one.
refresh() { # terminate-first or launch-first, nodes
  local n
  for n in "${@:2}"; do
    [ "$1" != terminate-first ] || terminate_instances "$n"
    launch_instances "${zones[n]}"
    expect 240 "instance ${new[0]} is in service" are InService "${new[0]}"
    [ "$1" != launch-first ] || terminate_instances "$n"
  done
  await_terminations
}

# Whether all members are ready voters on instances that stay. Sorts the nodes into "cluster" and "spares".
is_whole() {
  local n
  cluster=() spares=()
  for n in "${!appliances[@]}"; do
    if http --max-time 2 "http://$node_net.$n:$web/ready"; then cluster+=("$n"); else spares+=("$n"); fi
  done
  [ ${#cluster[@]} -eq "$size" ] && etcd_client put /probe '' && diff <(etcd_client member list | cut -d ' ' -f 4,6 | sort) \
    <(printf "https://$node_net.%s:$peer, false\n" "${cluster[@]}" | sort)
}

await_whole() { # seconds
  expect "${1:-240}" 'the cluster is whole' is_whole
  echo "The voters are ${cluster[*]}, and the spares ${spares[*]:-none}."
}

has_leader() { leading=$(leader); }

# Leaves it in $leading.
find_leader() { await 'a member leads' has_leader; }

cluster_id() { etcd_client get /probe -w fields | field ClusterID; }

# Returns when a new cluster has a backup.
bootstrap() { # zones
  launch_instances "$@"
  expect 240 'the instances are in service' are InService "${new[@]}"
  await_whole
  poll=3 expect 240 'the store has a backup' says '"verified": *true' e2d "${cluster[-1]}" snapshot status -o json
  first_cluster=$(cluster_id)
}

require_same_cluster() { [ "$(cluster_id)" = "$first_cluster" ] || fail 'it is another cluster now'; }

require_unharmed() { stop_application; require_same_cluster; }

# The nodes must back up every write that they have acknowledged.
scale_to_zero_and_back() {
  start_writer 0.1 etcd_client
  await 'more writes' has_written $(($(wc -l <"$work/acknowledged") + 10))
  terminate_instances "${!appliances[@]}"
  await_terminations
  stop_writers
  launch_instances a b c
  expect 240 'the instances are in service' are InService "${new[@]}"
  await_whole
  require_writes etcd_client
}

# The value has one megabyte, and cannot be compressed.
put_random() { head -c 1000000 /dev/urandom | etcd_client --command-timeout 30s put "$1"; } # key

fill() { # megabytes
  local n
  for ((n = 0; n < $1; n++)); do await "megabyte $n is written" put_random "/filling/$n"; done
}
