# shellcheck shell=bash
# Functions for the scripts that write a history to appliances and get it back. Sourced after benchmark-lib.sh.

scheme=http
store=$work/store

fail() {
  echo "$1" >&2
  local log
  for log in "$work"/appliance*.log; do echo "== $log"; grep -v e2d-etcd-log "$log" | tail -n 25; done >&2
  exit 1
}

# Node N runs the appliance in homes[N], or else the packaged one.
homes=()
e2d() { "${homes[$1]:-$home}/bin/e2d" "${@:2}" -c "$work/node$1.yaml"; } # node, command

launch() { # nodes
  local n
  for n in "$@"; do
    "${homes[n]:-$home}/bin/e2d" run -c "$work/node$n.yaml" >"$work/appliance$n.log" 2>&1 &
    pids+=($!)
  done
}

ctl() { ETCDCTL_API=3 "$etcdctl" --endpoints "$scheme://127.0.0.$1:$client" --command-timeout=30s "${@:2}"; } # node, arguments

field() { sed -n "s/^\"$1\" : //p"; }

begun=$SECONDS
step() { # what, command that succeeds when it is done
  local pid deadline=$((SECONDS + ${patience:-240}))
  until "${@:2}" >"$work/step.log" 2>&1; do
    for pid in "${pids[@]}"; do kill -0 "$pid" || fail "an appliance has ended"; done
    [ "$SECONDS" -lt "$deadline" ] || fail "not in time: $1: $(cat "$work/step.log")"
    sleep 1
  done
  printf '%-72s %4d s\n' "$1" $((SECONDS - begun))
  begun=$SECONDS
}

serve() { # nodes
  local n
  for n in "$@"; do true 3<>"/dev/tcp/127.0.0.$n/$client" && ctl "$n" get any || return; done
}

revision() { ctl "$1" get any -w fields | field Revision; } # node

# Prints the keys below /app/ with their values, revisions, versions and leases.
content() { ctl "$1" get /app/ --prefix -w fields | sed -n '/^"Key"/,$p'; } # node

backed_up() { compgen -G "$store/etcd.snapshot.history/2*.json"; }

stored() { e2d "$1" snapshot status | tee /dev/stderr | grep -E "up to revision $(revision "$1")\b"; } # the leader's node

# Makes an authority for a key, and lets etcdctl use it.
use_tls() { # file with a private key
  install -m 600 "$1" "$work/ca.key"
  openssl req -x509 -key "$work/ca.key" -days 365 -subj /CN=authority -addext keyUsage=keyCertSign -out "$work/ca.crt"
  "$home/bin/e2d" certs init --dir "$work" --days 2 --hosts 127.0.0.1 >/dev/null
  export ETCDCTL_CACERT=$work/ca.crt ETCDCTL_CERT=$work/client.crt ETCDCTL_KEY=$work/client.key
  scheme=https
}

# Makes changes of every kind.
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
