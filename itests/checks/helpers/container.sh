# shellcheck shell=bash disable=SC2154
# Runs a script under systemd, in a container without a network on an overlay over this machine's files.

[ "$(id -u)" = 0 ] || skip "only root can mount and boot a container"
require systemd-nspawn dbus-daemon findmnt
work=$(mktemp -d)
root=$work/root
groups=()

remove_container() {
  local group
  for group in "${groups[@]}"; do poll=0.2 within 30 find "$group" -depth -type d -delete; done
  umount -Rl "$work"
  rmdir "$work"
}

mount -t tmpfs -o size=4g none "$work"
trap remove_container EXIT
mkdir "$work"/{upper,work,root}
mount -t overlay overlay -o "lowerdir=/,upperdir=$work/upper,workdir=$work/work" "$root"

# The container makes control groups below those of its caller, which it must not share with another container.
make_groups() { # name
  local controllers path parent
  while IFS=: read -r _ controllers path; do
    case $controllers in
      name=systemd) parent=/sys/fs/cgroup/systemd ;;
      '') parent=$(findmnt -n -t cgroup2 -o TARGET | head -n 1) || continue ;;
      *) continue ;;
    esac
    mkdir "$parent$path/$1" || skip 'this machine allows no control groups'
    groups+=("$parent$path/$1")
  done </proc/self/cgroup
}

# The files keep their paths in the checkout, below /opt/check.
run_in_container() { # script in this directory, further files of the checkout
  local group name=e2d-${work##*.}
  mkdir -p "$root/opt/check"
  env -C "$top" cp --parents "itests/checks/helpers/$1" itests/lib/{base,manual}.sh "${@:2}" "$root/opt/check/"
  cat >"$root/etc/systemd/system/check.service" <<UNIT
[Unit]
Wants=dbus.service
After=dbus.service
[Service]
Type=oneshot
ExecStart=/opt/check/itests/checks/helpers/$1
StandardOutput=file:/opt/check/output
ExecStopPost=/bin/systemctl --no-block poweroff
UNIT
  rm -f "$root/etc/machine-id"
  : >"$root/etc/machine-id"

  make_groups "$name"
  (
    for group in "${groups[@]}"; do echo "$BASHPID" >"$group/cgroup.procs"; done
    exec timeout 1200 systemd-nspawn --quiet --directory="$root" --machine="$name" --private-network --register=no --keep-unit \
      --link-journal=no --boot -- --unit=check.service
  ) </dev/null >"$work/console" 2>&1 || :
  cat "$root/opt/check/output" || cat "$work/console"
  grep -qsx 'all cases have passed' "$root/opt/check/output" || fail 'a case in the container has failed'
}
