# shellcheck shell=bash
# The cases of "itests/check-undelete losses". Each has a namespace of its own, and volumes whose files lie in $work/disks.
# The controller manager really erases these, as it does with every hostPath volume below /tmp whose policy is Delete.

volumes=/api/v1/persistentvolumes
losses=(redeployed alone together unowned scaled adopted specs terminating allocators addresses retired)

has() { api GET "$1" | jq -e "$2"; } # path, condition

make_volume() { # name, namespace and name of its claim
  mkdir -p "$work/disks/$1"
  echo precious >"$work/disks/$1/data"
  create $volumes 1 "metadata: {name: $1}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], persistentVolumeReclaimPolicy: Delete,
  hostPath: {path: $work/disks/$1}, claimRef: {namespace: $2, name: $3}}"
}

make_claim() { # namespace, volume
  make_volume "$2" "$1" data
  create "$core/$1/persistentvolumeclaims" 1 'metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}'
  bound "$1" data
}

bound() { step "the claim $2 in $1 is bound" has "$core/$1/persistentvolumeclaims/$2" '.status.phase == "Bound"'; } # namespace, name

make_set() { # namespace, replicas, retention policy
  create "$apps/$1/statefulsets" 1 "$(workload db "$2")
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: $3
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]"
}

# Deletes keys in one revision behind the back of Kubernetes, so that no finalizer runs and the disks stay.
drop() { { echo; printf "del $root/%s\n" "$@"; echo; echo; } | ctl 1 txn >/dev/null; } # keys below the root

# Shows the plan and confirms it, if there is one. Leaves both answers in $work/plan and $work/answer.
order() { # arguments
  local confirmation
  show 1 undelete "$@" || true
  cp "$work/answer" "$work/plan"
  confirmation=$(sed -n 's/^to confirm: e2d //p' "$work/plan")
  [ -z "$confirmation" ] || eval "show 1 $confirmation" || true
}

wrong() { echo "WRONG: $1" | tee -a "$work/wrong"; }

says() { grep -qF -- "$1" "$work/plan" || wrong "the plan does not say '$1': $(cat "$work/plan")"; }

is_refused() { # words
  [ "$(wc -l <"$work/plan")" -eq 1 ] || wrong 'the order was not refused in one line'
  says "$1"
}

# The controller of volumes looks at each of them every 2 s here.
files_stay() { # volumes
  local name
  sleep 8
  for name in "$@"; do [ -f "$work/disks/$name/data" ] || wrong "the files of the volume $name are erased"; done
}

case_redeployed() {
  make_claim redeployed old
  local before
  before=$(revision 1)
  api DELETE $core/redeployed >/dev/null
  step 'the namespace is deleted' absent $core/redeployed
  step 'Kubernetes has erased its volume' test ! -e "$work/disks/old"
  make_namespace redeployed
  make_claim redeployed new
  order --namespace redeployed --at "$before" --overwrite
  is_refused "$root/persistentvolumeclaims/redeployed/data"
  files_stay new
}

case_alone() {
  make_claim alone alone
  drop persistentvolumes/alone persistentvolumeclaims/alone/data
  sleep 2
  order "$root/persistentvolumes/alone"
  says "$root/persistentvolumeclaims/alone/data"
  files_stay alone
}

case_together() {
  make_claim together together
  drop persistentvolumes/together
  drop persistentvolumeclaims/together/data
  order --namespace together
  says "$root/persistentvolumes/together"
  files_stay together
  has $core/together/persistentvolumeclaims/data '.status.phase == "Bound"' >/dev/null || wrong 'the claim is not bound'
}

case_unowned() {
  local before
  make_volume unowned unowned data-db-0
  make_set unowned 1 '{whenDeleted: Delete}'
  bound unowned data-db-0
  step 'the set owns its claim' has $core/unowned/persistentvolumeclaims/data-db-0 .metadata.ownerReferences
  before=$(revision 1)
  drop persistentvolumes/unowned persistentvolumeclaims/unowned/data-db-0 statefulsets/unowned/db pods/unowned/db-0
  sleep 2
  order --prefix "$root/persistentvolume" --at "$before"
  is_refused owner
  files_stay unowned
  order --namespace unowned --at "$before"
  files_stay unowned
  has $volumes/unowned '.status.phase == "Bound"' >/dev/null || wrong 'the volume is not back'
}

case_scaled() {
  local before
  make_volume scaled-0 scaled data-db-0
  make_volume scaled-1 scaled data-db-1
  make_set scaled 1 '{whenScaled: Delete}'
  bound scaled data-db-0
  before=$(revision 1)
  api PATCH $apps/scaled/statefulsets/db '{"spec": {"replicas": 2}}' >/dev/null
  bound scaled data-db-1
  order "$root/statefulsets/scaled/db" --at "$before" --overwrite
  is_refused "$root/statefulsets/scaled/db"
  api DELETE "$apps/scaled/statefulsets/db?propagationPolicy=Orphan" >/dev/null
  step 'the set is deleted without its pods' absent $apps/scaled/statefulsets/db
  order "$root/statefulsets/scaled/db" --at "$before"
  is_refused "$root/pods/scaled/db-1"
  files_stay scaled-0 scaled-1
}

case_adopted() {
  local before owner
  create $core/adopted/configmaps 2 'metadata: {name: settings-@}'
  before=$(revision 1)
  api DELETE $core/adopted/configmaps >/dev/null
  create $core/adopted/configmaps 2 'metadata: {name: settings-@}'
  make_claim adopted adopted
  owner=$(api GET $core/adopted/configmaps/settings-1 | jq -c '{apiVersion, kind, name: .metadata.name, uid: .metadata.uid}')
  api PATCH $core/adopted/persistentvolumeclaims/data "{\"metadata\": {\"ownerReferences\": [$owner]}}" >/dev/null
  order "$root/configmaps/adopted/settings-1" --at "$before" --overwrite
  is_refused "$root/persistentvolumeclaims/adopted/data"
  order "$root/configmaps/adopted/settings-2" --at "$before" --overwrite
  says "changes the UID of «$root/configmaps/adopted/settings-2»"
  files_stay adopted
}

case_specs() {
  local before
  create $apps/specs/deployments 1 "$(workload web 1)"
  create $core/specs/services 1 $'metadata: {name: web}\nspec: {ports: [{port: 80}]}'
  create /apis/autoscaling/v2/namespaces/specs/horizontalpodautoscalers 1 'metadata: {name: web}
spec: {maxReplicas: 1, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}'
  create /apis/batch/v1/namespaces/specs/jobs 1 'metadata: {name: job}
spec: {suspend: true, ttlSecondsAfterFinished: 1, template: {spec: {restartPolicy: Never, containers: [{name: main, image: none}]}}}'
  step 'the deployment has its pod' has $core/specs/pods '.items | length == 1'
  before=$(revision 1)
  api DELETE /apis/autoscaling/v2/namespaces/specs/horizontalpodautoscalers/web >/dev/null
  api DELETE $core/specs/pods >/dev/null
  api PATCH $core/specs/services/web '{"spec": {"type": "LoadBalancer"}}' >/dev/null
  api PATCH /apis/batch/v1/namespaces/specs/jobs/job '{"spec": {"ttlSecondsAfterFinished": null}}' >/dev/null
  api PATCH $apps/specs/deployments/web '{"spec": {"replicas": 2}}' >/dev/null
  step 'it has two other pods' has $core/specs/pods '.items | length == 2'
  order --namespace specs --resource pods --at "$before"
  is_refused 'too many'
  order --namespace specs --resource services --at "$before" --overwrite
  is_refused 'load balancer'
  order --namespace specs --resource jobs --at "$before" --overwrite
  is_refused 'time to live'
  order --namespace specs --resource horizontalpodautoscalers --at "$before"
  is_refused 'down to 1'
  api DELETE "$apps/specs/deployments/web?propagationPolicy=Orphan" >/dev/null
  step 'the deployment is deleted without its replica set' absent $apps/specs/deployments/web
  order --namespace specs --resource deployments --at "$before"
  is_refused 'would adopt'
}

case_terminating() {
  local before
  create $core/terminating/configmaps 1 'metadata: {name: held, finalizers: [example.com/hold]}'
  create $core/terminating/configmaps 1 'metadata: {name: settings}'
  before=$(revision 1)
  api DELETE $core/terminating >/dev/null
  step 'the namespace is being emptied' absent $core/terminating/configmaps/settings
  order "$root/configmaps/terminating/settings" --at "$before"
  is_refused 'still deleting'
  order --namespace terminating --overwrite
  has $core/terminating '.status.phase == "Active"' >/dev/null || wrong 'the deletion has not ended'
}

make_service() { create "$core/$1/services" 1 "metadata: {name: $2}
spec: {type: NodePort, clusterIP: 10.96.7.$3, ports: [{port: 80, nodePort: 300$3}]}"; } # namespace, name, number

case_allocators() {
  local before ports
  before=$(revision 1)
  make_service allocators web 11
  ports=$(ctl 1 get "$root/ranges/servicenodeports" -w fields | field Value)
  order --prefix "$root/r" --at "$before" --overwrite
  [ "$ports" = "$(ctl 1 get "$root/ranges/servicenodeports" -w fields | field Value)" ] || wrong 'the allocator of ports went back'
}

case_addresses() {
  make_service addresses web 12
  api DELETE $core/addresses/services/web >/dev/null
  make_service default successor 12
  order "$root/services/specs/addresses/web"
  says 10.96.7.12
  says 30012
  says "$root/services/specs/default/successor"
}

# This is the last case, because the controllers do not know the new API server.
case_retired() {
  create $core/retired/secrets 1 'metadata: {name: old}'
  api DELETE $core/retired/secrets/old >/dev/null
  kill -9 "${pids[@]:1}"
  wait "${pids[@]:1}" 2>/dev/null || true
  pids=("${pids[0]}")
  encryption_key=next start_api_server "$endpoints" "--etcd-prefix=$root"
  create $core/default/secrets 1 'metadata: {name: new}'
  order "$root/secrets/retired/old"
  says 'aesgcm:v1:test'
  says 'aesgcm:v1:next'
  step 'lists of secrets fail, as the plan has said' eval "! api GET /api/v1/secrets"
}

check_losses() { # --etcd-prefix of the API server, cases
  local name
  root=${1%/}
  endpoints=https://127.0.0.1:$client
  [ $# -gt 1 ] || set -- "$1" "${losses[@]}"
  start_api_server "$endpoints" "--etcd-prefix=$1"
  start_controllers --pvclaimbinder-sync-period=2s
  for name in "${@:2}"; do
    echo "== $name"
    make_namespace "$name"
    "case_$name"
  done
  refuse 'undelete has done harm, or has not told of it'
}
