# shellcheck shell=bash
# Writes changes of every kind to nodes, and reads them back.

. "$(dirname "${BASH_SOURCE[0]}")/nodes.sh"

# Prints the keys below /app/ with their values, revisions, versions and leases.
content() { ctl "$1" get /app/ --prefix -w fields | sed -n '/^"Key"/,$p'; } # node

round=0
change() { # node
  local kept ended
  round=$((round + 1))
  kept=$(ctl "$1" lease grant 1000000000 | cut -d ' ' -f 2)
  ended=$(ctl "$1" lease grant 86400 | cut -d ' ' -f 2)
  {
    ctl "$1" del /app/range/ --prefix
    ctl "$1" put /app/counter "$round"
    ctl "$1" put "/app/leased/$round" stays --lease "$kept"
    ctl "$1" put "/app/ended/$round" goes --lease "$ended"
    printf '\n%s\n%s\n%s\n\n\n' "put /app/range/a $round" 'put /app/range/b ""' "del /app/large/$((round - 2))" | ctl "$1" txn
    ctl "$1" lease revoke "$ended"
    printf '\0\377%05000d' "$round" | ctl "$1" put "/app/large/$round"
  } >/dev/null
}
