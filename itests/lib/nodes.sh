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

# Sets "earlier" to the directory of an earlier release.
find_earlier() { # an unpacked appliance, a commit, or nothing for the last release
  earlier=$1
  [[ $earlier == */* || -d $earlier ]] || earlier=$("$top/itests/tools/build-release" "$1") || exit
  require_appliance "$earlier"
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

configure_companion() { # node, settings below "companion", further lines
  local listen=off
  [ -z "${with_web:-}" ] || listen=$node_net.$1:$web
  printf '%s\n' "name: c$1" "dataDir: $work/data$1" "listen: {web: '$listen'}" "companion: {$2}" "${@:3}" >"$work/node$1.yaml"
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

# The shell takes all that follows its options for the line.
shell() { "${homes[$1]:-$home}/bin/e2d" shell -c "$work/node$1.yaml" "$2"; } # node, line

# The log is emptied before the fork, so that the caller cannot read that of the former run.
run_node() { "${homes[$1]:-$home}/bin/e2d" run -c "$work/node$1.yaml" & } >"$work/appliance$1.log" 2>&1 # node

# A node without a data directory plays a new machine, which remembers nothing, unless "same_machines" is set.
forget_if_new() { [[ -n ${same_machines:-} || -e $work/data$1 ]] || rm -rf "$work/.node$1.yaml.memory"; } # node

# NODE_JAVA_OPTS is like E2D_JAVA_OPTS, but not for commands.
appliances=()
launch() { # nodes
  local n
  for n in "${@:-${cluster[@]}}"; do
    forget_if_new "$n"
    E2D_JAVA_OPTS=${E2D_JAVA_OPTS:-${NODE_JAVA_OPTS:-}} run_node "$n"
    appliances[n]=$!
    pids+=($!)
  done
}

urls() { sed -E "s,[0-9]+,$scheme://$node_net.&:$client,g" <<<"$1"; } # nodes with commas between them

peer_url() { echo "http://$node_net.$1:$peer"; } # node

ctl() { # nodes with commas between them, arguments of etcdctl
  "$etcdctl" --endpoints "$scheme://$node_net.${1//,/:$client,$scheme://$node_net.}:$client" \
    "--dial-timeout=${ctl_timeout:-30s}" "--command-timeout=${ctl_timeout:-30s}" "${@:2}"
}

http() { curl -q -fsS --noproxy '*' "$@"; } # arguments of curl

pid_of() { sed -n 's/^pid=//p' "$work/data$1/e2d/$2.pid"; } # node, "etcd" or "appliance"

etcd_pids() {
  local n
  for n in "${cluster[@]}"; do pid_of "$n" etcd; done
}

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

# Older versions of jq succeed with an empty file, unless they are asked for its "input".
json_is() { # node, condition for jq, command of e2d
  local output
  output=$(e2d "$1" "${@:3}" -o json) || true
  jq -en "input | select([.error?] | any | not) | $2" <<<"$output" || { echo "$output" >&2 && return 1; }
}

is_running() { status_has "$1" '"state": *"running"'; } # node

logged() { grep -- "$2" "$work/appliance$1.log"; } # node, pattern

has_voters() { listens "$1" && [ "$(ctl "$1" member list | grep -c ', started, .*, false$')" -eq "$2" ]; } # node, number

has_value() { listens "$1" && [ "$(ctl "$1" get "$2" --print-value-only)" = "$3" ]; } # node, key, value

revision() { ctl "$1" get any -w fields | field Revision; } # node

count_keys() { ctl "$1" get "$2" --prefix --limit 1 --keys-only -w fields | field Count; } # node, prefix

# Writes 32 keys, because etcd keeps thousands of requests in memory, and fewer for a member that is away if they are large.
write_megabyte() { # prefix of at most 9 characters
  local part key url puts=()
  [ -e "$work/megabyte" ] || echo "\"value\":\"$(head -c 31250 /dev/urandom | base64 -w 0)\"}" >"$work/megabyte"
  key=$(printf '%-9s' "$1" | base64) url=$(urls 1)/v3/kv/put
  for part in {1001..1032}; do
    puts+=(--next -f --noproxy '*' --json "{\"key\":\"$key$part\"," --json "@$work/megabyte" "$url")
  done
  http --no-progress-meter --fail-early --parallel "${puts[@]:1}" >/dev/null
}

delete_and_compact() { # prefix
  ctl 1 del "$1" --prefix
  ctl_timeout=5m ctl 1 compact --physical "$(revision 1)"
}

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

# Runs a command that shows its plan first, and confirms the plan.
e2d_confirmed() { # node, command
  local plan
  plan=$(e2d "$@" 2>&1) || true
  echo "$plan"
  [[ $plan =~ --confirm\ ([^[:space:]]+) ]] && e2d "$@" --confirm "${BASH_REMATCH[1]}"
}

backed_up() { compgen -G "$store/etcd.snapshot.history/2*${1:+-$1-}*.json"; } # its revision, or nothing for any backup

# Leaves the ID of the new backup in $backup.
make_backup() { # node
  await "node $1 has made a backup" e2d "$1" snapshot -o json
  backup=$(grep -oE '[0-9]{8}T[0-9]{6}Z-[0-9]+-[0-9a-f]+' "$work/seen" | sed -n 1p)
}

count_backups() { find "$store" -path '*.history/*' -name '*.db*' | wc -l; }

# Whether a node has stored the changes up to a revision.
stored() { has_stored "${2:-$(revision "$1")}" e2d "$1"; } # node, revision; by default the present one

# The same without a command of e2d, which would disturb a measurement. The name of a chunk tells its first revision, so node 1 is
# written to until one begins after the wanted one.
chunk_follows() { # revision
  find "$store" -name '*.delta' | awk -F- -v r="$1" '$NF + 0 > r {found = 1} END {exit !found}' || { takes_write 1; return 1; }
}

require_enough_memory() { ! grep OutOfMemoryError "$work"/appliance*.log || fail 'an appliance ran out of memory'; }

# Plain etcds run without e2d. Member N has the ports of node N, etcdN and etcdN.log in $work, and its pid in plain[N].
plain=()

# Sets "identity" to the flags that etcd and etcdutl share.
identify() { # member, members of its first cluster with commas between them
  identity=(--name "n$1" --data-dir "$work/etcd$1" --initial-advertise-peer-urls "$(peer_url "$1")"
    --initial-cluster "$(sed -E "s,[0-9]+,n&=$(peer_url '&'),g" <<<"$2")")
}

launch_etcd() { # member, members of its first cluster with commas between them, further flags, which override the usual ones
  identify "$1" "$2"
  "$etcd" "${identity[@]}" --listen-client-urls "$(urls "$1")" --advertise-client-urls "$(urls "$1")" \
    --listen-peer-urls "$(peer_url "$1")" "${@:3}" >>"$work/etcd$1.log" 2>&1 &
  plain[$1]=$!
  pids+=($!)
}

launch_bare() { launch_etcd 1 1 --data-dir "$@"; } # data directory of a single member, further flags

# Replaces the data of a stopped plain etcd.
restore_etcd() { # member, members of its new cluster with commas between them, snapshot, further flags
  identify "$1" "$2"
  rm -rf "$work/etcd$1"
  "$etcdutl" snapshot restore "$3" "${identity[@]}" "${@:4}" >"$work/seen" 2>&1 || fail "etcdutl has failed: $(<"$work/seen")"
}

kill_now() { # pids
  local pid
  kill -9 "$@" || true
  for pid; do
    wait "$pid" || true
    until has_ended "$pid"; do pause 0.01; done
  done
} 2>/dev/null

end() { kill_now "$1" && forget "$1"; } # pid

# Returns the exit code of the process.
terminate() { # pid
  forget "$1"
  kill "$1"
  wait "$1"
}

# The pid in an old record may be somebody else's by now.
kill_etcds() { # pid files
  local pid found=()
  while read -r pid; do
    if grep -qsF "$work/" "/proc/$pid/cmdline"; then found+=("$pid"); fi
  done < <(sed -n 's/^pid=//p' /dev/null "$@" 2>/dev/null)
  kill_now "${found[@]}"
}

# Kills all launched processes, and then the etcds that appliances have started.
kill_all() {
  kill_now "${pids[@]}"
  pids=() appliances=() plain=()
  kill_etcds "$work"/data*/e2d/etcd.pid
}

power_off() {
  kill_all
  rm -f "$work"/data*/e2d/etcd.pid
}

# Like "power_off", but other nodes and servers go on.
switch_off() { # nodes
  local n ending=() files=()
  for n in "${@:-${cluster[@]}}"; do
    [ -z "${appliances[n]:-}" ] || { ending+=("${appliances[n]}") && forget "${appliances[n]}"; }
    unset 'appliances[n]'
    files+=("$work/data$n/e2d/etcd.pid")
  done
  kill_now "${ending[@]}"
  kill_etcds "${files[@]}"
  rm -f "${files[@]}"
}

wipe() { # nodes
  local n
  switch_off "${@:-${cluster[@]}}"
  for n in "${@:-${cluster[@]}}"; do rm -rf "$work/data$n"; done
}

# Ends a launched node with a command, and checks the exit code of its process.
end_node() { # node, "stop" or "detach"
  local pid=${appliances[$1]} code=0
  forget "$pid"
  unset 'appliances[$1]'
  e2d "$1" "$2" >/dev/null
  wait "$pid" || code=$?
  [[ "$2 $code" =~ ^(stop 0|detach 75)$ ]] || fail "node $1 has ended with the exit code $code after e2d $2"
}

unmount_all() { awk -v below="$work/" 'index($2, below) == 1 {print $2}' /proc/mounts | tac | xargs -r -n 1 umount -l; }

# Ends all processes, removes what nodes, plain etcds and writers have left, and makes a new store.
start_over() {
  stop_writers
  kill_all
  unmount_all
  rm -rf "$work"/{data,etcd,node,.node,appliance}[0-9]* "$work"/{acknowledged,unacknowledged,write-errors}
  store=$(mktemp -d -p "$work")
  homes=()
}

# Runs the function case_NAME for each case that "choose_cases" has chosen.
play_cases() {
  local played
  for played in "${cases[@]}"; do
    say "$played"
    begun=$SECONDS
    "case_$played"
    start_over
  done
}

finish() {
  stop_writers
  kill_all
  unmount_all
  rm -rf "$work"
}
