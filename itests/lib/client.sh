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

# Writes keys to node 1, as the lines of its input order: prefix, first number, number of keys, bytes of each.
write_keys() {
  "$java" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djava.util.logging.config.file=/dev/null \
    -cp "$classes:$top/itests/e2d.itests.chaos/target/lib/*" sh.crit.e2d.itests.appliance.UsageLoad 127.0.0.1 "$client"
}

ratio() { awk -v a="$1" -v b="$2" 'BEGIN {printf "%.3f\n", a / b}'; }

# Prints a figure, and sets "missed" to 1 if it is out of bounds.
missed=0
expect() { # what, figure, least, most
  local verdict=''
  awk -v x="$2" -v a="$3" -v b="$4" 'BEGIN {exit !(x >= a && x <= b)}' || { verdict="MISSED: not from $3 to $4"; missed=1; }
  printf '%-58s %10s  %s\n' "$1" "$2" "$verdict"
}
