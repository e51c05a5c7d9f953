# shellcheck shell=bash
# The jobs of itests/check, and their turns in the rotation. A job is the name of a class with long tests, or a check with its
# arguments. "all" lists them, "when", "seconds" and "cpu" have the columns of itests/jobs, and "sources" has the files of each class.

all=()
declare -A when=() seconds=() cpu=() sources=()

# The rotation comes round after so many commits.
turns=15

is_test() { [[ $1 == [A-Z]* ]]; } # job
is_check() { ! is_test "$1"; }

exists() { if is_test "$1"; then [ -n "${sources[$1]:-}" ]; else [ -f "$top/itests/checks/${1%% *}" ]; fi; } # job

add_job() { all+=("$4") && when[$4]=$1 && seconds[$4]=$2 && cpu[$4]=$3; } # when, seconds, CPU seconds, job

read_jobs() {
  local file name group time used job classes=()
  while read -r file; do
    name=${file##*/} && name=${name%.java}
    classes+=("$name")
    sources[$name]+=" $file"
  done < <(cd "$top" && grep -rlE '^ *@Tag\("long"\)' --include='*.java' --exclude-dir={target,node_modules} bundles itests | LC_ALL=C sort)
  while IFS=$' \t\r' read -r group time used job || [ -n "$group" ]; do
    [[ -n $group && $group != '#'* ]] || continue
    [[ "$group $time $used $job" =~ ^(gate|rotation|full)\ [1-9][0-9]*\ (-\ [A-Z]|([1-9][0-9]*|alone)\ [a-z]) ]] ||
      die "itests/jobs: '$group $time $used $job' is neither WHEN SECONDS CPU CHECK nor WHEN SECONDS - CLASS"
    exists "$job" || die "itests/jobs: '$job' is neither a check nor a class with long tests"
    add_job "$group" "$time" "$used" "$job"
  done <"$top/itests/jobs"
  for name in "${classes[@]}"; do [ -n "${when[$name]:-}" ] || add_job rotation 10 - "$name"; done
  for file in "$top"/itests/checks/*; do
    [ -d "$file" ] || [[ " ${all[*]%% *} " == *" ${file##*/} "* ]] || die "itests/jobs lacks the check ${file##*/}"
  done
}

longest_first() { # jobs
  local job
  for job; do echo "${seconds[$job]:-0} $job"; done | sort -s -k 1,1nr | cut -d ' ' -f 2-
}

# Puts each job of the rotation into the turn that is shortest so far, and notes that in "turn_of".
declare -A turn_of=()
deal() { # test or check
  local job turn shortest used=()
  while read -r job; do
    if [ "${when[$job]}" != rotation ] || ! "is_$1" "$job"; then continue; fi
    shortest=0
    for ((turn = 1; turn < turns; turn++)); do ((${used[turn]:-0} >= ${used[shortest]:-0})) || shortest=$turn; done
    used[shortest]=$((${used[shortest]:-0} + ${seconds[$job]}))
    turn_of[$job]=$shortest
  done < <(longest_first "${all[@]}")
}

jobs_of_turn() { # test or check, any number
  local job
  for job in "${all[@]}"; do
    if "is_$1" "$job" && [ "${turn_of[$job]:-}" = $(($2 % turns)) ]; then echo "$job"; fi
  done
}

read_jobs
deal test
deal check
