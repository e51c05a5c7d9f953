# shellcheck shell=bash
# The jobs of itests/check, and their turns in the rotation. A job is the name of a class with long tests, or a check with its
# arguments. "all" lists them, "when" and "seconds" have the columns of itests/jobs, and "sources" has the files of each class name.

all=()
declare -A when=() seconds=() sources=()

# The seconds of one turn. A longer job has a turn to itself.
declare -A share=([test]=240 [check]=300)

is_test() { [[ $1 == [A-Z]* ]]; } # job
is_check() { ! is_test "$1"; }

exists() { if is_test "$1"; then [ -n "${sources[$1]:-}" ]; else [ -f "$top/itests/checks/${1%% *}" ]; fi; } # job

add_job() { all+=("$3") && when[$3]=$1 && seconds[$3]=$2; } # when, seconds, job

read_jobs() {
  local file name group time job classes=()
  while read -r file; do
    name=${file##*/} && name=${name%.java}
    classes+=("$name")
    sources[$name]+=" $file"
  done < <(cd "$top" && grep -rlE '^ *@Tag\("long"\)' --include='*.java' {bundles,itests}/*/src/test/java | LC_ALL=C sort)
  while IFS=$' \t\r' read -r group time job || [ -n "$group" ]; do
    [[ -n $group && $group != '#'* ]] || continue
    [[ "$group $time $job" =~ ^(gate|rotation|full)\ [1-9][0-9]*\ . ]] || die "itests/jobs: '$group $time $job' is not WHEN SECONDS JOB"
    exists "$job" || die "itests/jobs: '$job' is neither a check nor a class with long tests"
    add_job "$group" "$time" "$job"
  done <"$top/itests/jobs"
  for name in "${classes[@]}"; do [ -n "${when[$name]:-}" ] || add_job rotation 12 "$name"; done
  for file in "$top"/itests/checks/*; do
    [ -d "$file" ] || [[ " ${all[*]%% *} " == *" ${file##*/} "* ]] || die "itests/jobs lacks the check ${file##*/}"
  done
}

# Puts each job of the rotation into the first turn that has room for it. Sets "turn_of" for each job, and "turns" for each kind.
declare -A turn_of=() turns=()
deal() { # test or check
  local job turn used=()
  for job in "${all[@]}"; do
    if [ "${when[$job]}" != rotation ] || ! "is_$1" "$job"; then continue; fi
    for ((turn = 0; turn < ${#used[@]}; turn++)); do
      ((used[turn] + ${seconds[$job]} > ${share[$1]})) || break
    done
    used[turn]=$((${used[turn]:-0} + ${seconds[$job]}))
    turn_of[$job]=$turn
  done
  [ ${#used[@]} -gt 0 ] || die "itests/jobs has no $1 in the rotation"
  turns[$1]=${#used[@]}
}

jobs_of_turn() { # test or check, any number
  local job
  for job in "${all[@]}"; do
    if "is_$1" "$job" && [ "${turn_of[$job]:-}" = $(($2 % ${turns[$1]})) ]; then echo "$job"; fi
  done
}

read_jobs
deal test
deal check
