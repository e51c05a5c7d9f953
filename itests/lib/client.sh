# shellcheck shell=bash
# A client that knows all members, and has eight writers, a watch, and a lock on a lease of 3 s.
# itests/benchmarks/maintenance explains its figures.

. "$(dirname "${BASH_SOURCE[0]}")/nodes.sh"

classes=$top/itests/e2d.itests.appliance/target/test-classes
require_built "$classes"

# Returns when the database is filled and the client writes. Leaves the heading of its figures in $heading.
start_client() { # megabytes, client URLs
  coproc load {
    exec "$java" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
      -Djava.util.logging.config.file=/dev/null -cp "$classes:$top/itests/e2d.itests.chaos/target/lib/*" \
      sh.crit.e2d.itests.appliance.MaintenanceBench /dev/stdout "$@"
  }
  client_pid=$!
  pids+=("$client_pid")
  IFS= read -r -u "${load[0]}" heading
}

stop_client() {
  kill "$client_pid"
  wait "$client_pid" || true
}

# Ends a period. Leaves its figures in $line, and each in a variable.
measure() { # name, or "-" to leave the lock unread
  echo "$1" >&"${load[1]}"
  read -r -u "${load[0]}" line
  read -r _ _ writes median_ms p99_ms _ slow failed _ _ _ terms lock <<<"$line"
  echo "$line" >>"$work/figures"
}

report() { measure "$1"; echo "$line"; }
