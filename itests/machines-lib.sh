# shellcheck shell=bash
# Appliances on machines that can be made sick. Machine N has the address 10.77.0.N in a network namespace, a loop device with ext4
# at $work/diskN, and control groups. Its member is called nN. Sourced after benchmark-lib.sh, by root, in network and mount
# namespaces of its own.

# The control groups lie below those of the caller, whose limits therefore stay in force.
declare -A groups
for controller in blkio cpu memory; do
  groups[$controller]=/sys/fs/cgroup/$controller$(sed -En "s/^[0-9]+:(.*,)?$controller(,[^:]*)?://p" /proc/self/cgroup)/e2d-sick-$$
done

make_network() {
  ip link set lo up
  ip link add br0 address 02:00:00:00:00:fe type bridge
  ip addr add 10.77.0.254/24 dev br0
  ip link set br0 up
}

# Moves this shell into the control groups of a machine. Those of machine 0 are for clients.
enter() { # machine
  local group
  for group in "${groups[@]}"; do
    mkdir -p "$group/$1"
    echo "$BASHPID" >"$group/$1/cgroup.procs"
  done
  # Three machines and a client weigh as much as four other programs.
  echo 4096 >"${groups[cpu]}/cpu.shares"
}

on() { nsenter "--net=$work/net$1" "${@:2}"; } # machine, command

spawn() { # machine, command
  (enter "$1" && exec nsenter "--net=$work/net$1" "${@:2}") &
  disown
}

make_machine() { # machine
  touch "$work/net$1"
  unshare "--net=$work/net$1" ip link set lo up
  ip link add "v$1" type veth peer name eth0 address "02:00:00:00:00:0$1" netns "$work/net$1"
  ip link set "v$1" master br0 up
  on "$1" ip addr add "10.77.0.$1/24" dev eth0
  on "$1" ip link set eth0 up
  truncate -s 12G "$work/image$1"
  mkfs.ext4 -q -m 0 -E lazy_journal_init "$work/image$1"
  mkdir "$work/disk$1"
  mount -o loop,noinit_itable,errors=remount-ro "$work/image$1" "$work/disk$1"
  ln -s "disk$1/data" "$work/data$1"
}

# Writes the configuration of the first machines. Running nodes apply it.
configure_machines() { # number of machines, content of the key "cluster"
  local n
  for n in $(seq "$1"); do
    cat >"$work/next.yaml" <<YAML
apiVersion: e2d.crit.sh/v1beta1
kind: Configuration
name: n$n
dataDir: $work/disk$n/data
host: 10.77.0.$n
cluster: {$2}
discovery: {initialPeers: [$(seq -s, -f '"10.77.0.%g:7980"' "$1")]}
YAML
    mv "$work/next.yaml" "$work/node$n.yaml"
  done
}

boot() { # machine, variables
  [ -e "$work/net$1" ] || make_machine "$1"
  spawn "$1" env "${@:2}" "$home/bin/e2d" run -c "$work/node$1.yaml" >>"$work/appliance$1.log" 2>&1
}

power_off() { # machine
  local processes
  while processes=$(cat "${groups[cpu]}/$1/tasks" 2>/dev/null) && [ -n "$processes" ]; do
    xargs kill -9 <"${groups[cpu]}/$1/cgroup.procs" 2>/dev/null || true
    sleep 0.1
  done
}

e2d() { on "$1" "$home/bin/e2d" "${@:2}" -c "$work/node$1.yaml"; } # machine, command

ctl() { "$etcdctl" --endpoints "10.77.0.$1:2379" --dial-timeout=2s --command-timeout=3s "${@:2}"; } # machine, arguments

etcd_pid() { sed -n 's/^pid=//p' "$work/data$1/e2d/etcd.pid"; } # machine

# This and freezing do nothing unless the loop device is mounted, so they never reach the disk below it.
throttle() { # machine, write_iops or read_bps, limit or 0 for none
  local device
  device=$(mountpoint -d "$work/disk$1") && echo "$device $3" >"${groups[blkio]}/$1/blkio.throttle.$2_device"
}

freezing() { mountpoint -q "$work/disk$1" && fsfreeze "$2" "$work/disk$1"; } # machine, --freeze or --unfreeze

block_port() { # machine, port
  on "$1" nft "table inet sick { chain input { type filter hook input priority 0; iif eth0 tcp dport $2 drop; }; }"
}

# Lifts all limits and blocks from a machine.
mend() { # machine
  {
    throttle "$1" write_iops 0 || true
    throttle "$1" read_bps 0 || true
    freezing "$1" --unfreeze || true
    echo -1 >"${groups[cpu]}/$1/cpu.cfs_quota_us" || true
    echo -1 >"${groups[memory]}/$1/memory.limit_in_bytes" || true
    on "$1" nft delete table inet sick || true
    on "$1" tc qdisc del dev eth0 root || true
  } 2>/dev/null
}

# Leaves only logs and configurations in $work. A process that waits for a frozen disk cannot be killed, so mending comes first.
remove_machines() {
  local n group machines
  machines=$(find "$work" -maxdepth 1 -name 'net?' | sed 's/.*net//')
  for n in $machines; do mend "$n"; done
  power_off 0
  for n in $machines; do
    mend "$n"
    power_off "$n"
    cp -r "$work/data$n/e2d/log" "$work/log$n" 2>/dev/null || true
    ip link del "v$n" || true
    umount -q "$work/disk$n" "$work/net$n" "$work/ram$n" 2>/dev/null || true
    rm -rf "$work"/{data,disk,image,net,ram}"$n"
  done
  for group in "${groups[@]}"; do
    [ ! -d "$group" ] || find "$group" -depth -type d -delete
  done
}
