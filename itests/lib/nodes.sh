# shellcheck shell=bash
# Nodes on loopback. Node N listens at 127.0.0.N, and has nodeN.yaml, dataN and applianceN.log in $work. When the script ends, all
# processes in "pids" are killed, and $work is removed.

. "$(dirname "${BASH_SOURCE[0]}")/base.sh"
find_appliance
require flock openssl

use_tools() { etcd=$1/etcd etcdctl=$1/etcdctl etcdutl=$1/etcdutl; } # directory

# Bare etcds and the tools have the version of a new cluster.
use_tools "$(default_etcd "$home")"

# Lets all nodes run the etcd that earlier releases have too.
use_older_etcd() {
  use_tools "$home/etcd"
  export E2D_ETCD_BINARY=$etcd
}

# Sets "earlier" to the directory of an earlier release, and chooses an etcd that it can run.
find_earlier() { # an unpacked appliance, a commit, or nothing for the last release
  earlier=$1
  [[ $earlier == */* || -d $earlier ]] || earlier=$("$top/itests/tools/build-release" "$1") || exit
  require_appliance "$earlier"
  [ -d "$earlier/etcd/3.6" ] || use_older_etcd
}

work=$(mktemp -d)
store=$work/store
scheme=http
node_net=127.0.0
mkdir "$store"
trap finish EXIT
trap 'exit 1' INT TERM HUP

# Each script locks a block of 100 ports, so that none takes a port of a node that another one has stopped for a moment.
mkdir -p "$cache/ports"
while :; do
  block=$((20000 + RANDOM % 120 * 100))
  exec {block_lock}>"$cache/ports/$block"
  ! flock -n "$block_lock" || break
  exec {block_lock}>&-
done
echo 0 >"$work/port"

# Prints the next port of the block that nobody uses.
free_port() {
  local n
  while :; do
    n=$((($(<"$work/port") + 1) % 100))
    echo "$n" >"$work/port"
    grep -qs "^ *[0-9]*: [0-9A-F]*:$(printf %04X $((block + n))) " /proc/net/tcp{,6} || break
  done
  echo $((block + n))
}

ports() { client=$(free_port) peer=$(free_port) gossip=$(free_port) web=$(free_port); }
ports

# Makes an authority, which etcdctl and the nodes that are configured afterwards use.
use_tls() {
  [ -e "$work/ca.key" ] || (umask 077 && openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$work/ca.key")
  openssl req -x509 -key "$work/ca.key" -days 365 -subj /CN=authority -addext keyUsage=keyCertSign -out "$work/ca.crt"
  "$home/bin/e2d" certs init --dir "$work" --days 2 --hosts 127.0.0.1,127.0.0.2,127.0.0.3 >/dev/null
  export ETCDCTL_CACERT=$work/ca.crt ETCDCTL_CERT=$work/client.crt ETCDCTL_KEY=$work/client.key
  scheme=https
}

configure_node() { # node, size of its cluster, further lines
  local host=$node_net.$1
  {
    printf '%s\n' 'apiVersion: e2d.crit.sh/v1beta1' "dataDir: $work/data$1" "host: $host" "cluster: {size: $2}" "${@:3}"
    echo "listen: {client: '$host:$client', peer: '$host:$peer', gossip: '$host:$gossip', web: '$host:$web'}"
    [ "$scheme" = http ] || echo "tls: {caCert: $work/ca.crt, caKey: $work/ca.key}"
  } >"$work/node$1.yaml"
}

# These two print a line of the configuration.
initial_peers() { echo "discovery: {initialPeers: [$(seq -s ', ' -f "'$node_net.%g:$gossip'" "$1")]}"; } # size
backups() { echo "snapshot: {file: 'file://${2:-$store}/etcd.snapshot'${1:+, $1}}"; } # settings, directory

# Configures the nodes from 1 on as a cluster. A function that takes nodes takes these if it is given none.
cluster=()
configure() { # size, further lines
  local n
  mapfile -t cluster < <(seq "$1")
  for n in "${cluster[@]}"; do configure_node "$n" "$1" "$(initial_peers "$1")" "${@:2}"; done
}

# Node N runs the appliance in homes[N], or else the packaged one.
homes=()
e2d() { "${homes[$1]:-$home}/bin/e2d" "${@:2}" -c "$work/node$1.yaml"; } # node, command

# The log is emptied before the fork, so that the caller cannot read that of the former run.
run_node() { "${homes[$1]:-$home}/bin/e2d" run -c "$work/node$1.yaml" & } >"$work/appliance$1.log" 2>&1 # node

# A node without a data directory plays a new machine, which remembers nothing, unless "same_machines" is set.
forget_if_new() { [[ -n ${same_machines:-} || -e $work/data$1 ]] || rm -rf "$work/.node$1.yaml.memory"; } # node

launch() { # nodes
  local n
  for n in "${@:-${cluster[@]}}"; do
    forget_if_new "$n"
    run_node "$n"
    pids+=($!)
  done
}

urls() { sed -E "s,[0-9]+,$scheme://$node_net.&:$client,g" <<<"$1"; } # nodes with commas between them

ctl() { # nodes with commas between them, arguments of etcdctl
  "$etcdctl" --endpoints "$scheme://$node_net.${1//,/:$client,$scheme://$node_net.}:$client" \
    "--dial-timeout=${ctl_timeout:-30s}" "--command-timeout=${ctl_timeout:-30s}" "${@:2}"
}

http() { curl -q -fsS --noproxy '*' "$@"; } # arguments of curl

pid_of() { sed -n 's/^pid=//p' "$work/data$1/e2d/$2.pid"; } # node, "etcd" or "appliance"

# The port is asked first, because etcdctl pauses for a second after a refused connection, which would round up every time.
listens() { true 3<>"/dev/tcp/$node_net.$1/$client"; } # node

serve() { # nodes
  local n
  for n in "${@:-${cluster[@]}}"; do listens "$n" && ctl "$n" get any || return; done
}

takes_write() { listens "$1" && ctl "$1" put start "$SECONDS"; } # node

await_writes() { # nodes
  local n
  for n; do poll=0.01 ctl_timeout=${ctl_timeout:-5s} await "node $n takes a write" takes_write "$n"; done
}

has_started() { grep -q ' ms after exec' "$work/appliance$1.log" && [ -f "$work/data$1/e2d/etcd.restart" ]; } # node

# Waits until each appliance has started and has a healthy member.
await_appliances() { # nodes
  local n
  for n in "${@:-${cluster[@]}}"; do poll=0.1 await "node $n is healthy" has_started "$n"; done
}

# "e2d status" has an exit code above 0 in most states that are worth waiting for.
status_has() { { e2d "$1" status -o json || true; } | tee /dev/stderr | grep -- "$2"; } # node, pattern

revision() { ctl "$1" get any -w fields | field Revision; } # node

count_keys() { ctl "$1" get "$2" --prefix --limit 1 --keys-only -w fields | field Count; } # node, prefix

# Prints the node that leads, and fails if there is none.
leader() {
  local n status
  for n in "${cluster[@]}"; do
    status=$(ctl "$n" endpoint status -w fields) || continue
    if [ "$(field MemberID <<<"$status")" = "$(field Leader <<<"$status")" ]; then echo "$n" && return; fi
  done
  return 1
}

on_any_node() { # function, its arguments after the node
  local n
  for n in "${cluster[@]}"; do "$1" "$n" "${@:2}" && return; done
}

# Gives an order that shows its plan first, and confirms that.
order_confirmed() { # node, command
  local plan
  plan=$(e2d "$@" 2>&1) || true
  echo "$plan"
  [[ $plan =~ --confirm\ ([^[:space:]]+) ]] && e2d "$@" --confirm "${BASH_REMATCH[1]}"
}

backed_up() { compgen -G "$store/etcd.snapshot.history/2*${1:+-$1-}*.json"; } # its revision, or nothing for any backup

count_backups() { find "$store" -path '*.history/*' -name '*.db*' | wc -l; }

# Whether a node has stored the changes up to a revision.
stored() { # node, revision; by default the present one
  local reached
  reached=$(e2d "$1" snapshot status -o json | tee /dev/stderr | sed -En 's/.*up to revision ([0-9]+).*/\1/p')
  [ "${reached%%$'\n'*}" -ge "${2:-$(revision "$1")}" ]
}

# The same without a command of e2d, which would disturb a measurement. The name of a chunk tells its first revision, so node 1 is
# written to until one begins after the wanted one.
chunk_follows() { # revision
  find "$store" -name '*.delta' | awk -F- -v r="$1" '$NF + 0 > r {found = 1} END {exit !found}' || { takes_write 1; return 1; }
}

require_enough_memory() { ! grep OutOfMemoryError "$work"/appliance*.log || fail 'an appliance ran out of memory'; }

# Starts an etcd without e2d, at the ports of node 1.
launch_bare() { # data directory, further flags
  "$etcd" --name n1 --data-dir "$1" --log-outputs "$work/bare.log" --listen-client-urls "$(urls 1)" --advertise-client-urls "$(urls 1)" \
    --listen-peer-urls "http://127.0.0.1:$peer" --initial-advertise-peer-urls "http://127.0.0.1:$peer" \
    --initial-cluster "n1=http://127.0.0.1:$peer" "${@:2}" >/dev/null 2>&1 &
  pids+=($!)
}

kill_now() { # pids
  local pid
  kill -9 "$@" || true
  for pid; do
    wait "$pid" || true
    until has_ended "$pid"; do pause 0.01; done
  done
} 2>/dev/null

# Kills all launched processes, and then the etcds that appliances have started.
kill_all() {
  local pid
  kill_now "${pids[@]}"
  pids=()
  # The pid in an old record may be somebody else's by now.
  while read -r pid; do
    if grep -qsF "$work/" "/proc/$pid/cmdline"; then kill_now "$pid"; fi
  done < <(sed -n 's/^pid=//p' "$work"/data*/e2d/etcd.pid 2>/dev/null)
}

power_off() {
  kill_all
  rm -f "$work"/data*/e2d/etcd.pid
}

finish() {
  stop_writers
  kill_all
  rm -rf "$work"
}
