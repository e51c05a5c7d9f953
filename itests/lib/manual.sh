# shellcheck shell=bash
# Reads and runs the code blocks of the manual. A page is a path below docs/. The script must have sourced base.sh.

# Prints nothing if the page has fewer blocks.
nth_block() { # page, language, number
  awk -v language="$2" -v n="$3" -v RS='```' 'NR % 2 == 0 && sub("^" language "\n", "") && ++seen == n {printf "%s", $0}' "$top/docs/$1"
}

# Prints the first block of commands that contains a text.
printed() { # page, text
  awk -v text="$2" -v RS='```' 'NR % 2 == 0 && sub(/^sh\n/, "") && index($0, text) {printf "%s", $0; found = 1; exit} END {exit !found}' \
    "$top/docs/$1" || fail "docs/$1 has no command with '$2'"
}

# Shows that block, and runs it in this shell.
follow() { # page, text, a script for sed that fills in the placeholders
  local commands
  commands=$(printed "$1" "$2" | sed "${3:-}") || exit
  printf '%s\n' "$commands"
  eval "$commands"
}
