# shellcheck shell=bash
# Runs the checks of itests/check side by side. Most of them wait for timeouts, so a check starts as soon as the processors have room for its average
# use, which follows from the columns of itests/jobs. On a slower or busier machine, the load and the recent CPU use hold it back.

cores=$(nproc)
# In hundredths of a processor. The rest is for the peaks, such as three nodes that start.
capacity=$((cores * 90))
declare -A pid_of=() began_at=()

# Sets "load", and "in_use" to the hundredths of a processor that the machine has used in the last five seconds.
peak_load=0 in_use=0 ticks=0 sampled_at=-5
watch_load() {
  local user system
  IFS=. read -r load _ </proc/loadavg
  ((load <= peak_load)) || peak_load=$load
  read -r _ user _ system _ </proc/stat
  ((SECONDS >= sampled_at + 5)) || return 0
  in_use=$((ticks ? (user + system - ticks) / (SECONDS - sampled_at) : 0)) ticks=$((user + system)) sampled_at=$SECONDS
}

# Sets "share". A check with other arguments than in itests/jobs runs alone.
share_of() { # job
  if [ "${cpu[$1]:-alone}" = alone ]; then share=$((capacity + 1)); else share=$((100 * ${cpu[$1]} / ${seconds[$1]})); fi
}

has_room_for() { # job
  local job sum=0
  for job in "$1" "${!pid_of[@]}"; do share_of "$job" && sum=$((sum + share)); done
  ((${#pid_of[@]} == 0 || sum <= capacity))
}

# The start of a check is its busiest time, and the measurements show that late.
is_busy() {
  local job
  for job in "${!pid_of[@]}"; do ((SECONDS - ${began_at[$job]} >= 20 / cores)) || return 0; done
  ((${#pid_of[@]} > 0 && (in_use >= capacity || load >= 3 * cores)))
}

log_of() { echo "$logs/${1//[^a-zA-Z0-9.-]/_}.log"; } # job

start_check() { # job
  local words check network=own-network
  # Most nodes end before Java's second compiler pays. The gate and the checks that judge times run them as users do.
  local -x NODE_JAVA_OPTS=
  [[ ${when[$1]:-} = gate || ${cpu[$1]:-alone} = alone ]] || NODE_JAVA_OPTS=-XX:TieredStopAtLevel=1
  read -ra words <<<"$1"
  check=$top/itests/checks/${words[0]}
  ! grep -q '^# network: ' "$check" || network=host-network
  echo "started  $1"
  : >"$(log_of "$1").cpu"
  start "${seconds[$1]:-0}" "$(log_of "$1")" "$top/itests/lib/isolated" "$(log_of "$1").cpu" "$network" "$check" "${words[@]:1}"
}

check_has_ended() { # job, exit code, seconds
  local log reason used
  log=$(log_of "$1")
  reason=$(sed -n 's/^skipped: //p' "$log" | tail -n 1)
  used=$(<"$log.cpu") && rm "$log.cpu"
  # A program within a check may fail with the exit code 2 as well, so a skip needs its reason.
  if [ "$2" -eq 0 ]; then
    note "$1" passed "$3" "${used:+$used s of CPU}"
  elif [ "$2" -eq 2 ] && [ -n "$reason" ]; then
    note "$1" skipped "$3" "$reason"
  else
    tail -n 120 "$log" | sed 's/^/    /'
    note "$1" FAILED "$3" "exit code $2, see ${log#"$top/"}"
  fi
}

run_checks() { # jobs
  local job code n waiting
  mapfile -t waiting < <(longest_first "$@")
  while ((${#waiting[@]} || ${#pid_of[@]})); do
    watch_load
    for n in "${!waiting[@]}"; do
      ! is_busy || break
      job=${waiting[n]}
      has_room_for "$job" || continue
      start_check "$job"
      pid_of[$job]=$! began_at[$job]=$SECONDS
      unset 'waiting[n]'
    done
    pause 0.2
    for job in "${!pid_of[@]}"; do
      has_ended "${pid_of[$job]}" || continue
      code=0 && wait "${pid_of[$job]}" || code=$?
      unset 'pid_of[$job]'
      check_has_ended "$job" "$code" $((SECONDS - ${began_at[$job]}))
    done
  done
}
