# shellcheck shell=bash
# An application that knows one address of a cluster, such as a load balancer. It holds a lock, writes steadily, and watches its
# writes. The script must have sourced base.sh, and set the array "etcd_client" to etcdctl with its options.

etcd_client() { "${etcd_client[@]}" "$@"; } # arguments of etcdctl

present_revision() { etcd_client get / -w fields | field Revision; }

start_application() { # seconds of the lock's lease
  local from
  rm -f "$work/stop-watching"
  : >"$work/unacknowledged"
  : >"$work/held"
  "${etcd_client[@]}" lock --ttl "$1" /lock >"$work/held" &
  holder=$!
  pids+=($!)
  await 'the application has its lock' test -s "$work/held"
  from=$(present_revision)
  # A member without a leader ends its watches, and clients open them again. Each watch replays all writes.
  while [[ -d $work && ! -e $work/stop-watching ]]; do
    "${etcd_client[@]}" watch --prefix /written/ --rev "$from" >"$work/watched" 2>>"$work/write-errors" || sleep 1
  done &
  watcher=$!
  start_writer 0.3 etcd_client
}

has_watched_all() { ! grep -vxFf "$work/watched" "$work/acknowledged"; }

end_watch() {
  [ -n "${watcher:-}" ] || return 0
  touch "$work/stop-watching"
  until has_ended "$watcher"; do pkill -P "$watcher" || true; pause 0.1; done
  watcher=
}

# Fails unless the application has kept its lock, every write and every event.
stop_application() {
  local written
  written=$(wc -l <"$work/acknowledged")
  patience=15 await 'the application still writes' has_written $((written + 1))
  stop_writers
  [ -n "$(etcd_client get "$(head -n 1 "$work/held")" --keys-only)" ] || fail 'the application has lost its lock'
  patience=30 await 'the watch has seen each write' has_watched_all
  ! grep '^/written/' "$work/watched" | sort | uniq -d | grep . || fail 'the watch has seen these writes twice'
  end_watch
  forget "$holder"
  kill "$holder"
  wait "$holder" || true
  echo "The application kept its lock. Writes failed at these times: $(paste -sd ' ' "$work/unacknowledged")"
  require_writes etcd_client
}
