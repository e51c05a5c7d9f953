# shellcheck shell=bash disable=SC2154
# Runs a script under systemd with e2d installed, in a container without a network on an overlay over this machine's files.

run_in_container() { # script in this directory, further files to put beside it
  [ "$(id -u)" = 0 ] || skip "only root can mount and boot a container"
  require systemd-nspawn dbus-daemon
  find_appliance

  work=$(mktemp -d)
  trap 'umount -Rl "$work" && rmdir "$work"' EXIT
  mount -t tmpfs -o size=3g none "$work"
  mkdir "$work"/{upper,work,root}
  root=$work/root
  mount -t overlay overlay -o "lowerdir=/,upperdir=$work/upper,workdir=$work/work" "$root"
  "$home/install" --root "$root"
  mkdir -p "$root/opt/check"
  cp "$top/itests/checks/helpers/$1" "$top/itests/lib/base.sh" "${@:2}" "$root/opt/check/"
  cat >"$root/etc/systemd/system/check.service" <<UNIT
[Unit]
Wants=dbus.service
After=dbus.service
[Service]
Type=oneshot
ExecStart=/opt/check/$1
StandardOutput=file:/opt/check/output
ExecStopPost=/bin/systemctl --no-block poweroff
UNIT
  rm -f "$root/etc/machine-id"
  : >"$root/etc/machine-id"

  timeout 900 systemd-nspawn --quiet --directory="$root" --machine="e2d-$$" --private-network --register=no --keep-unit \
    --link-journal=no --boot -- --unit=check.service </dev/null >"$work/console" 2>&1 || :
  cat "$root/opt/check/output" || cat "$work/console"
  grep -qsx 'all cases have passed' "$root/opt/check/output" || fail 'a case in the container has failed'
}
