# shellcheck shell=bash
# What all scripts in itests/ share: their ways to end, and to wait. Exit code 1 means a failure, and 2 that the script cannot run.

set -euo pipefail
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
cache=${XDG_CACHE_HOME:-${HOME:-}/.cache}/e2d
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
pids=()

# A failure is also told from inside a command whose output is hidden.
exec {errors}>&2

# itests/check takes this line as the reason for a skip.
skip() { echo "skipped: $1" >&"$errors"; exit 2; } # what this machine lacks

die() { echo "cannot run: $1" >&"$errors"; exit 2; } # the wrong argument, or what the build has not made

fail() { # what is wrong
  { explain || true; echo "FAILED: $1"; } >&"$errors"
  exit 1
}

# Prints what helps to understand a failure. A script may define its own.
explain() {
  local log
  for log in "${work:-}"/appliance*.log; do
    [ ! -f "$log" ] || { echo "== $log"; grep -v e2d-etcd-log "$log" | tail -n 25; }
  done
}

say() { printf '\n== %s %s\n' "$(date +%T)" "$*"; }

require() { # programs
  local program
  for program; do type -P "$program" >/dev/null || skip "$program is not installed"; done
}

require_count() { [[ $2 =~ ^[1-9][0-9]*$ ]] || die "$1: '$2' is not a number above 0"; } # name, value

# Sets "cases" to the arguments of the script, or to all cases if it has none.
choose_cases() { # all cases as one word, arguments of the script
  local name
  for name in "${@:2}"; do [[ " $1 " == *" $name "* && $name != *' '* ]] || die "there is no case '$name'; there are $1"; done
  cases=("${@:2}")
  [ $# -gt 1 ] || read -ra cases <<<"$1"
}

require_built() { [ -e "$1" ] || die "there is no $1: run ./mvnw -DskipTests package"; } # file

require_appliance() { [ -x "$1/bin/e2d" ] || die "'$1' is not the directory of an unpacked appliance"; } # directory

# Sets "home" to the packaged appliance, or to the unpacked one that APPLIANCE names.
find_appliance() {
  home=${APPLIANCE:-$top/distribution/target/e2d-$(e2d_version)}
  [ -n "${APPLIANCE:-}" ] || require_built "$home"
  require_appliance "$home"
}

# Prints the directory of the etcd that a new cluster runs.
default_etcd() { if [ -d "$1/etcd/3.6" ]; then echo "$1/etcd/3.6"; else echo "$1/etcd"; fi; } # appliance

# Runs the script again as the root of namespaces of its own, unless that has happened.
enter_namespaces() { # options of unshare, arguments of the script
  local refusal
  [ "${IN_NAMESPACES:-}" != $$ ] || return 0
  refusal=$(unshare --map-root-user "$1" true 2>&1) || skip "this machine allows no namespaces: $refusal"
  IN_NAMESPACES=$$ exec unshare --map-root-user "$1" "$BASH" "$0" "${@:2}"
}

pom_property() { sed -n "s|.*<$1>\(.*\)</$1>.*|\1|p" "$top/pom.xml"; } # name

# The files of other versions may still lie in distribution/target.
e2d_version() { pom_property version | sed -n 1p; }

# Runs Maven on an overlay over the checkout, whose target directories other jobs are using. New files appear in $work/changed.
private_maven() { # arguments
  mkdir -p "$work"/{changed,overlay}
  # shellcheck disable=SC2016 # the inner shell expands them
  MAVEN_OPTS="${MAVEN_OPTS:-} -Duser.home=$HOME" unshare --map-root-user --mount sh -ec 'mount -t overlay -o "$1" overlay "$0"; cd "$0"; shift
    exec ./mvnw -B -Dspotless.check.skip "$@"' "$top" "lowerdir=$top,upperdir=$work/changed,workdir=$work/overlay,userxattr" "$@" </dev/null
}

now() { date +%s%N; }

ms_since() { echo $((($(now) - $1) / 1000000)); } # result of "now"

median() { sort -n | awk '{v[NR]=$1} END {print (NR % 2) ? v[(NR+1)/2] : (v[NR/2]+v[NR/2+1])/2}'; }

# Reads one value from the output of "etcdctl -w fields".
field() { sed -n "s/^\"$1\" : //p"; } # name

has_ended() { ! kill -0 "$1" 2>/dev/null; } # pid

# Takes a process out of "pids", where the others keep their indexes.
forget() { # pid
  local index
  for index in "${!pids[@]}"; do [ "${pids[index]}" != "$1" ] || unset 'pids[index]'; done
}

# Looks for a pattern in the output of a command, whatever its exit code. Without a match, it prints the whole output.
says() { # pattern, command
  local output
  output=$("${@:2}" 2>&1) || true
  grep -- "$1" <<<"$output" || { echo "$output" >&2 && return 1; }
}

# Whether the store has the changes up to a revision.
has_stored() { # revision, command that runs e2d
  local reached
  reached=$(says 'up to revision' "${@:2}" snapshot status -o json | sed -En 's/.*up to revision ([0-9]+).*/\1/p')
  [ "${reached%%$'\n'*}" -ge "$1" ]
}

# Sleeps by reading from a pipe that stays empty. A loop that starts "sleep" every 10 ms takes a third of a core from what it measures.
exec {empty}<> <(:)
pause() { read -r -t "$1" -u "$empty" || true; } # seconds

# Repeats a command every $poll seconds until it succeeds, and leaves its last output in $work/seen. Returns 1 when the time is up.
# Between two attempts it calls the function that $watchdog names. A command of e2d takes a third of a CPU second, so without $poll
# the pause grows from one second to three.
within() { # seconds, command
  local deadline=$((SECONDS + $1)) attempts=0
  until "${@:2}" >"$work/seen" 2>&1; do
    "${watchdog:-true}"
    [ "$SECONDS" -lt "$deadline" ] || { echo "gave up waiting for: ${*:2}"; tail -n 40 "$work/seen"; return 1; } >&"$errors"
    pause "${poll:-$((++attempts < 10 ? 1 + attempts / 5 : 3))}"
  done
}

await() { within "${patience:-240}" "${@:2}" || fail "not within ${patience:-240} s: $1"; } # what, command that succeeds when it is so

require_running() {
  local pid
  for pid in "${pids[@]}"; do ! has_ended "$pid" || fail "process $pid has ended"; done
}

# Like "await", but it fails as soon as a process in "pids" has ended, and prints the time since the last step.
begun=$SECONDS
step() {
  watchdog=require_running await "$@"
  printf '%-72s %4d s\n' "$1" $((SECONDS - begun))
  begun=$SECONDS
}

# Starts a client that writes a key after the other below /written/, each with a new connection, and never repeats a write.
writers=()
start_writer() { # seconds between two writes, command that takes "put KEY VALUE"
  local name n
  name=$(now)
  rm -f "$work/stop-writing"
  touch "$work"/{acknowledged,unacknowledged}
  for ((n = 1; ; n++)); do
    if [ -e "$work/stop-writing" ] || [ ! -d "$work" ]; then break; fi
    if "${@:2}" put "/written/$name/$n" "$n" >/dev/null 2>>"$work/write-errors"; then
      echo "/written/$name/$n" >>"$work/acknowledged"
    else
      date +%T >>"$work/unacknowledged"
    fi
    sleep "$1"
  done &
  writers+=($!)
}

stop_writers() {
  [ ${#writers[@]} -gt 0 ] || return 0
  touch "$work/stop-writing"
  wait "${writers[@]}" || true # A signal that ends the script ends them too.
  writers=()
}

has_written() { [ "$(wc -l <"$work/acknowledged")" -ge "$1" ]; } # number of acknowledged writes

# Compares the keys, not their number: a write that timed out may have been applied, and must not hide a lost one.
require_writes() { # command that takes "get"
  "$@" get --prefix /written/ --keys-only >"$work/present"
  [ -s "$work/acknowledged" ] || fail 'no write was acknowledged'
  ! grep -m 20 -vxFf "$work/present" "$work/acknowledged" || fail 'these acknowledged writes are lost'
  echo "All $(wc -l <"$work/acknowledged") acknowledged writes are there, and $(wc -l <"$work/unacknowledged") others have failed."
  sed 's/^{.*"error"/"error"/' "$work/write-errors" | sort | uniq -c
}
