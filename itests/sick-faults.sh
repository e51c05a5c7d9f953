# shellcheck shell=bash
# The kinds of fault that check-sick injects. Each has a function that takes the victim's machine.

# What must match "CAUSE: SUMMARY" of the first ailment in the status.
declare -A expected=(
  [slow-disk]='^slow_disk: .*disk'
  [frozen-disk]='^disk_stalled: .*disk'
  [full-disk]='^(disk_fails|crash_loop): .*(full|No space)'
  [read-only-disk]='^(disk_fails|crash_loop): .*[Rr]ead-only'
  [stopped-etcd]='^hung: .*hangs'
  [crashes]='^crash_loop: .*(SIGSEGV|segmentation)'
  [killed-for-memory]='^crash_loop: .*memory'
  [little-memory]='^lacks_memory: .*memory'
  [processor-limit]='^lacks_processor: .*processor'
  [busy-neighbours]='^lacks_processor: .*processor'
  [peer-port]='^peer_port_unreachable: .*(peer|2380)'
  [client-port]='^port_unreachable: .*(client|2379)'
  [congested-link]='^slow_links: .*round trip'
  [wrong-clock]='^clock_skew: .*clock'
  [changed-value]='^data_differs: '
)

# The kinds that end when the machine is mended.
mendable=' slow-disk frozen-disk little-memory processor-limit peer-port client-port congested-link '

fault_slow-disk() { throttle "$1" write_iops 10; }

fault_frozen-disk() { freezing "$1" --freeze; }

# etcd allocates its files ahead, so a full disk may go unnoticed until its next start.
fault_full-disk() {
  local pid
  pid=$(etcd_pid "$1")
  fallocate -l 12G "$work/disk$1/ballast" 2>/dev/null || true
  cat /dev/zero >"$work/disk$1/rest" 2>/dev/null || true
  kill -9 "$pid" 2>/dev/null || true
}

# The file system reacts as it does to an error of its device.
fault_read-only-disk() { mount -o remount,abort "$work/disk$1"; }

fault_stopped-etcd() { kill -STOP "$(etcd_pid "$1")"; }

fault_crashes() {
  while sleep 2; do kill -SEGV "$(etcd_pid "$1")" || true; done 2>/dev/null &
}

resident_bytes() { awk '$1 == "rss" || $1 == "shmem" {sum += $2} END {printf "%.0f", sum}' "${groups[memory]}/$1/memory.stat"; }

fault_killed-for-memory() {
  echo 0 >"${groups[memory]}/$1/memory.swappiness"
  echo 400M >"${groups[memory]}/$1/memory.limit_in_bytes"
  head -c 1000000 /dev/urandom >"$work/megabyte"
  for key in $(seq 360); do ctl "$(other "$1")" put "large/$key" <"$work/megabyte" || true; done &>/dev/null
}

fault_little-memory() {
  mkdir "$work/ram$1"
  mount -t tmpfs ram "$work/ram$1"
  (enter "$1" && fallocate -l 1G "$work/ram$1/ballast")
  echo $(($(resident_bytes "$1") * 100 / 93)) >"${groups[memory]}/$1/memory.limit_in_bytes"
}

fault_processor-limit() { echo 3000 >"${groups[cpu]}/$1/cpu.cfs_quota_us"; }

fault_busy-neighbours() {
  for _ in $(seq $((16 * $(nproc)))); do spawn "$1" nice -n -10 sh -c 'while :; do :; done'; done
}

fault_peer-port() { block_port "$1" 2380; }

fault_client-port() { block_port "$1" 2379; }

# Datagrams to the bridge keep the queue of a narrow link at the size of one socket's buffer. That delays every packet by about
# 200 ms and loses none, also on a kernel without netem.
fault_congested-link() {
  on "$1" tc qdisc add dev eth0 root tbf rate 4mbit burst 4kb limit 4mb
  nft 'table inet sink { chain input { type filter hook input priority 0; udp dport 9 drop; }; }'
  spawn "$1" bash -c 'dd if=/dev/zero bs=1400 count=50000 status=none >/dev/udp/10.77.0.254/9'
}

# All machines share the kernel's clock, so a library shifts the one that the appliance reads.
fault_wrong-clock() {
  local library
  library=$(find /usr/lib* -name libfaketimeMT.so.1 -print -quit)
  [ -n "$library" ] || fail "libfaketime is not installed"
  e2d "$1" stop >/dev/null
  # The library leaves files in shared memory when its process is killed.
  mount -t tmpfs shm /dev/shm
  boot "$1" "LD_PRELOAD=$library" FAKETIME=+20 FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0
}

# Changes one character in the file, in each copy of the page that holds the value.
change_value() { # machine
  local offset offsets database=$work/data$1/member/snap/db
  offsets=$(grep -abo "$right_value" "$database" | cut -d: -f1)
  for offset in $offsets; do
    printf %s "$wrong_value" | dd "of=$database" bs=1 "seek=$offset" conv=notrunc status=none
  done
}

fault_changed-value() {
  e2d "$1" stop >/dev/null
  change_value "$1"
  boot "$1"
}
