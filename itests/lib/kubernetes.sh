# shellcheck shell=bash
# A real kube-apiserver and kube-controller-manager on loopback, without a scheduler and kubelets. Secrets are encrypted at rest.
# KUBERNETES_MINOR chooses the version.

. "$(dirname "${BASH_SOURCE[0]}")/nodes.sh"
require curl jq
kubernetes=$("$top/.ci/fetch" kubernetes "${KUBERNETES_MINOR:-1.34}") || skip 'Kubernetes cannot be fetched'
kube=$work/kubernetes
# With this, kubectl and helm reach this API server and no other.
export KUBECONFIG=$kube/config

make_kubernetes_files() {
  local token
  token=$(openssl rand -hex 16)
  mkdir -p "$kube"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=kubernetes \
    -addext subjectAltName=IP:127.0.0.1 -keyout "$kube/tls.key" -out "$kube/tls.crt" 2>/dev/null
  echo "$token,admin,1,system:masters" >"$kube/tokens"
  printf '%s\n' silent show-error fail-with-body 'noproxy = "*"' 'max-time = 120' "cacert = \"$kube/tls.crt\"" \
    "header = \"Authorization: Bearer $token\"" >"$kube/curl"
  cat >"$KUBECONFIG" <<YAML
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "$api_url", certificate-authority: "$kube/tls.crt"}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: test, context: {cluster: test, user: admin}}]
current-context: test
YAML
  cat >"$kube/encryption.yaml" <<YAML
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources: [{resources: [secrets], providers: [{aesgcm: {keys: [{name: ${encryption_key:-test}, secret: "$(openssl rand -base64 32)"}]}}]}]
YAML
}

# Returns when the API server is ready. It uses the certificates of use_tls, if that was called.
start_api_server() { # client URLs of etcd with commas between them, more flags
  api_url=https://127.0.0.1:$(free_port)
  make_kubernetes_files
  "$kubernetes/kube-apiserver" "--etcd-servers=$1" \
    "--etcd-cafile=${ETCDCTL_CACERT:-}" "--etcd-certfile=${ETCDCTL_CERT:-}" "--etcd-keyfile=${ETCDCTL_KEY:-}" \
    --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none "--secure-port=${api_url##*:}" \
    "--tls-cert-file=$kube/tls.crt" "--tls-private-key-file=$kube/tls.key" "--token-auth-file=$kube/tokens" \
    --authorization-mode=RBAC --service-account-issuer=test "--service-account-key-file=$kube/tls.crt" \
    "--service-account-signing-key-file=$kube/tls.key" --service-cluster-ip-range=10.96.0.0/16 \
    "--encryption-provider-config=$kube/encryption.yaml" "${@:2}" >"$work/kube-apiserver.log" 2>&1 &
  pids+=($!)
  step "the API server of $("$kubernetes/kube-apiserver" --version) is ready" api GET /readyz
}

# Returns when the controllers work.
start_controllers() { # more flags
  "$kubernetes/kube-controller-manager" "--kubeconfig=$KUBECONFIG" --secure-port=0 --leader-elect=false \
    "--service-account-private-key-file=$kube/tls.key" "--root-ca-file=$kube/tls.crt" \
    "--flex-volume-plugin-dir=$kube/plugins" "$@" >"$work/kube-controller-manager.log" 2>&1 &
  pids+=($!)
  step 'the controllers work' api GET /api/v1/namespaces/default/serviceaccounts/default
}

# Asks as an administrator, prints the answer, and fails unless it is a success.
api() { # method, path, optional body as YAML or JSON (for PATCH, a merge patch)
  local type=application/yaml
  [ "$1" != PATCH ] || type=application/merge-patch+json
  curl -q -K "$kube/curl" -X "$1" -H "Content-Type: $type" ${3:+--data-binary "$3"} "$api_url$2"
}

absent() { [ "$(api GET "$1" 2>/dev/null | jq .code)" = 404 ]; } # path

# Creates objects over one connection.
create() { # path, number of objects, YAML or JSON in which each @ stands for the object's number
  jq -nr --rawfile common "$kube/curl" --arg url "$api_url$1" --argjson count "$2" --arg body "$3" '
    range(1; $count + 1) as $n | (select($n > 1) | "next"),
      $common + "url = \($url)\noutput = /dev/null\nheader = \"Content-Type: application/yaml\"\n"
      + "data-binary = \($body | split("@") | join("\($n)") | tojson)"' |
    curl -q --no-progress-meter --fail-early --parallel --parallel-max 8 -K -
}
