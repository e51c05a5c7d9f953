# shellcheck shell=bash
# What the checks "undelete" and "undelete-losses" share. TRANSCRIPT names a file for e2d's output.

. "$(dirname "${BASH_SOURCE[0]}")/../../lib/kubernetes.sh"
export LC_ALL=C

transcript=${TRANSCRIPT:-$work/transcript}
core=/api/v1/namespaces
apps=/apis/apps/v1/namespaces

start_cluster() { # size
  use_tls
  configure "$1" "$(backups 'interval: auto, deltaInterval: 2s, encryption: true')" 'etcd: {flags: {quota-backend-bytes: 8589934592}}'
  launch
  step 'the cluster serves' serve
}

# Runs a command of e2d, and leaves its output in $work/answer.
show() { # node, command
  echo "\$ e2d ${*:2}" >>"$transcript"
  e2d "$@" 2>&1 | tee -a "$transcript" >"$work/answer"
}

make_namespace() { # name
  create $core 1 "metadata: {name: $1}"
  step "the namespace $1 exists" api GET "$core/$1/serviceaccounts/default" >/dev/null
}

workload() { # name, replicas
  echo "metadata: {name: $1}
spec:
  replicas: $2
  selector: {matchLabels: {app: $1}}
  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: main, image: none}]}}"
}

refuse() { [ ! -s "$work/wrong" ] || fail "$1: $(head -n 20 "$work/wrong" | cut -c 1-160)"; } # what it means if $work/wrong has lines
