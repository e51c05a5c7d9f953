# shellcheck shell=bash
# Moves the nodes of nodes.sh from loopback to machines, each with its own network card and boot ID. Node N has the address 10.0.0.N.
# Only machines on the same switch reach each other, and all reach this script at $hub. The script needs a network namespace of its own.

require ip nsenter
node_net=10.0.0
hub=$node_net.254
machines=()
ip link set lo up
ip address add "$hub/32" dev lo

on_machine() { nsenter --target "${machines[$1]}" --net --mount "${@:2}"; } # node, command

# A node without a machine runs where the script does.
e2d() { ${machines[$1]:+on_machine "$1"} "$home/bin/e2d" "${@:2}" -c "$work/node$1.yaml"; } # node, command

run_node() { # node
  ${machines[$1]:+nsenter --target "${machines[$1]}" --net --mount} "$home/bin/e2d" run -c "$work/node$1.yaml" &
} >"$work/appliance$1.log" 2>&1

new_boot_id() { cat /proc/sys/kernel/random/uuid >"$work/boot$1"; } # node

# The machine lasts until the processes in "pids" are killed.
add_machine() { # node, the node whose IP and MAC addresses it has, optionally another one for the MAC address
  unshare --net --mount sleep infinity &
  machines[$1]=$!
  pids+=($!)
  poll=0.05 await "machine $1 has its namespaces" grep -x sleep "/proc/$!/comm"
  new_boot_id "$1"
  ip link add "v$!" up type veth peer name eth0 address "02:00:00:00:00:0${3:-$2}" netns $!
  on_machine "$1" sh -ec "mount --bind '$work/boot$1' /proc/sys/kernel/random/boot_id
    ip link set lo up; ip link set eth0 up; ip address add $node_net.$2/24 dev eth0"
}

plug_into() { # switch, nodes
  local n
  ip link show "$1" &>/dev/null || ip link add "$1" address 02:00:00:00:00:fe up type bridge
  for n in "${@:2}"; do
    ip link set "v${machines[n]}" master "$1"
    ip route replace "$node_net.$n" dev "$1" src "$hub"
  done
}
