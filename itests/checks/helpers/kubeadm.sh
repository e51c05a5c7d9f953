# shellcheck shell=bash
# A Kubernetes of one node, made by kubeadm, with containerd, kube-proxy and CoreDNS, on a Debian 12 without an image registry.
# It has its own namespaces for network, mounts, processes, host name and control groups, and nothing leads out of its network.
#
# The script that sources this file has sourced base.sh, and calls "prepare", after which it runs its functions with "inside".
# If it sets "with_systemd", systemd is the first process, and packages can be installed there.
# If it sets "endpoint", that host name is the controlPlaneEndpoint. "image_prefix" selects the images by their file names.

. "$top/itests/lib/manual.sh"
find_appliance
require_built "$home/etcd/3.6/etcd"
work=
[ "${1:-}" != --call ] || work=$2
version=${home##*/e2d-}
deb=${home%/*}/e2d_${version}_$(dpkg --print-architecture).deb
repository=registry.example/e2d
pki=/etc/kubernetes/pki/etcd
node_name=node address=10.77.0.1
[ ! -s "$work/state/identity" ] || read -r node_name address <"$work/state/identity"
pods=10.244.0.0/24
programs=$cache/kubeadm-1.34
script=$(readlink -f -- "$0")
export PATH=$programs/bin:$PATH:/usr/sbin:/sbin

# Calls the function that the arguments name after "--call". Otherwise it gets the programs and the images.
prepare() { # arguments of the script
  if [ "${1:-}" = --call ]; then
    "${@:3}"
    exit
  fi
  [ "$(id -u)" = 0 ] || skip "only root can run a kubelet"
  [ -d /sys/fs/cgroup/memory ] || skip "this machine has no control groups of version 1"
  require containerd runc buildah mmdebstrap catatonit iptables conntrack flock micromamba /usr/lib/cni/bridge
  [ -z "${with_systemd:-}" ] || { require apt /usr/lib/systemd/systemd && require_built "$deb"; }
  work=$(mktemp -d)
  trap 'cluster_down; rm -rf --one-file-system "$work"' EXIT
  mkdir -p "$cache" "$work/images"
  {
    flock 9
    fetch_programs
    fetch_images
  } 9>"$programs.lock"
}

fetch_programs() {
  [ ! -e "$programs/.complete" ] || return 0
  rm -rf "$programs"
  micromamba create --yes --quiet --prefix "$programs" --channel conda-forge --no-deps \
    kubernetes-{server,node,client}=1.34 kubernetes-helm=3 coredns minio-server
  touch "$programs/.complete"
}

# The cache keeps the images of one build for all checks.
fetch_images() {
  local sources kept=$programs/images
  sources=$({ printed start/install.md 'docker build'; cat "$home.tar.gz" "$top/distribution/Dockerfile" "${BASH_SOURCE[0]}"; } | sha256sum)
  if [ "$(cat "$kept/sources" 2>/dev/null)" = "$sources" ]; then
    link_images "$kept" "$work/images"
  else
    say "images"
    with_buildah build_images
    rm -rf "$kept"
    mkdir "$kept"
    link_images "$work/images" "$kept"
    echo "$sources" >"$kept/sources"
  fi
}

link_images() { ln "$1"/*.tar "$2" 2>/dev/null || cp "$1"/*.tar "$2"; } # from, to

docker() { build_image "${@:2}"; } # "build", its arguments

build_images() {
  base_image trixie
  cluster_images
  (cd "$top" && follow start/install.md 'docker build')
  export_image e2d "$repository:$version"
}

buildah() { command buildah --root "$work/storage" --runroot "$work/storage-run" --storage-driver overlay "$@"; }

# Without CAP_SYS_RESOURCE, the default limits of buildah cannot be set. The format docker keeps HEALTHCHECK.
build_image() { # arguments of docker build
  buildah build --pull-never --format docker --layers --isolation chroot --network host \
    --ulimit nofile=4096:4096 --ulimit nproc=4096:4096 "$@"
}

export_image() { # local name, name in the cluster
  local file=$work/images/${2//[:\/]/_}.tar
  rm -f "$file"
  buildah push -q "localhost/$1" "docker-archive:$file:$2"
}

pack() { # name, base, entry point, files for /usr/bin
  local container
  container=$(buildah from --pull-never "$2")
  buildah copy -q "$container" "${@:4}" /usr/bin/
  buildah config --env PATH=/usr/sbin:/usr/bin:/sbin:/bin ${3:+--entrypoint "$3"} "$container"
  buildah commit -q --rm "$container" "localhost/$1" >/dev/null
  export_image "$1" "localhost/$1"
}

# Like debian:trixie-slim: the minimal system without manuals and translations.
make_base() { # release of Debian, file
  # shellcheck disable=SC2016 # mmdebstrap gives the hook its argument
  mmdebstrap --quiet --variant=minbase --hook-dir=/usr/share/mmdebstrap/hooks/merged-usr \
    --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/info/*' \
    --dpkgopt='path-exclude=/usr/share/locale/*' --dpkgopt='path-exclude=/usr/share/doc/*' \
    --dpkgopt='path-include=/usr/share/doc/*/copyright' --dpkgopt=force-unsafe-io \
    --aptopt='Acquire::Languages "none"' --aptopt='Dir::Cache::pkgcache ""' --aptopt='Dir::Cache::srcpkgcache ""' \
    --aptopt='DPkg::Post-Invoke { "rm -f /var/cache/apt/archives/*.deb"; }' \
    --customize-hook='rm -rf "$1"/usr/share/man/* "$1"/usr/share/info/* "$1"/usr/share/locale/*' \
    "$1" "$2"
}

base_image() { # release of Debian
  local container
  if [ ! -e "$programs/$1.tar" ]; then
    make_base "$1" "$programs/new.tar"
    mv "$programs"/{new,"$1"}.tar
  fi
  container=$(buildah from scratch)
  buildah add -q "$container" "$programs/$1.tar" /
  # The slim image keeps these directories, without which Java's package cannot be configured.
  mkdir -p "$(buildah mount "$container")"/usr/share/man/man{1..8}
  buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin --cmd bash "$container"
  buildah commit -q --rm "$container" "debian:$1-slim" >/dev/null
}

cluster_images() {
  local name
  for name in kube-apiserver kube-controller-manager kube-scheduler; do
    pack "$name:$(kubeadm version -o short)" debian:trixie-slim '' "$programs/bin/$name"
  done
  pack pause:1 scratch '["/usr/bin/catatonit", "-P"]' "$(readlink -f "$(command -v catatonit)")"
  pack coredns:v1.8.4 debian:trixie-slim '["/usr/bin/coredns"]' "$programs/bin/coredns"
  pack etcd:3.6.0 debian:trixie-slim '' "$home/etcd/3.6/etcd"
}

# Runs a function with mounts of its own, because buildah has a cache in /var/lib/containers whatever its root is.
with_buildah() {
  mkdir -p "$work/tmp" /var/lib/containers
  TMPDIR=$work/tmp unshare --mount sh -ec 'mount -t tmpfs tmpfs /var/lib/containers; exec "$@"' sh "$script" --call "$work" "$@"
}

# One in each hierarchy, below that of the caller, whose limits therefore hold.
own_cgroups() {
  local controllers path
  while IFS=: read -r _ controllers path; do
    controllers=${controllers#name=}
    echo "/sys/fs/cgroup/${controllers:-unified}${path%/}/e2d-kubeadm-${work##*.}"
  done </proc/self/cgroup
}

# Prints the machine's pid of the first process of the namespaces, if it runs.
first_process() {
  local pid
  pid=$(cat "$work/pid" 2>/dev/null) && grep -q "/e2d-kubeadm-${work##*.}" "/proc/$pid/cgroup" 2>/dev/null && echo "$pid"
}

# Runs a function where kubectl, helm and ctr reach the cluster.
inside() {
  nsenter -t "$(first_process)" --mount --net --pid --uts --ipc \
    env -C "$work/state" HOME="$work/state/home" XDG_CACHE_HOME="${programs%/e2d/*}" KUBECONFIG=/etc/kubernetes/admin.conf \
    HELM_CACHE_HOME="$work/state/home" "$script" --call "$work" "$@"
}

# Asks the etcd of the control plane.
control_plane_etcd() { # arguments of etcdctl
  "$home/etcd/3.6/etcdctl" --endpoints https://127.0.0.1:2379 --cacert $pki/ca.crt --cert $pki/healthcheck-client.crt \
    --key $pki/healthcheck-client.key "$@"
}

control_plane_revision() { control_plane_etcd get / -w fields | field Revision; }

# The user is "check", the password "kubernetes", and the bucket "backups".
start_store() { # directory
  mkdir -p "$1/backups"
  MINIO_ROOT_USER=check MINIO_ROOT_PASSWORD=kubernetes MINIO_UPDATE=off minio server --quiet --address :9000 "$1" >/var/log/minio.log 2>&1 &
  await "the store" bash -c ': </dev/tcp/127.0.0.1/9000'
}

cluster_up() {
  machine_up node 10.77.0.1
  inside init_cluster
}

# Starts a machine that has the images, but no cluster.
machine_up() { # name, address
  local dir
  mkdir -p "$work"/state/{etc,etc-work,lib,log,home}
  echo "$1 $2" >"$work/state/identity"
  own_cgroups >"$work/cgroups"
  while read -r dir; do
    mkdir "$dir"
    # By default, the whole cluster would weigh as much as one busy thread of the machine.
    [ ! -e "$dir/cpu.shares" ] || echo 8192 >"$dir/cpu.shares"
    if [ -e "$dir/cpuset.cpus" ]; then
      cat "$dir/../cpuset.cpus" >"$dir/cpuset.cpus"
      cat "$dir/../cpuset.mems" >"$dir/cpuset.mems"
    fi
  done <"$work/cgroups"
  (
    while read -r dir; do echo $BASHPID >"$dir/cgroup.procs"; done <"$work/cgroups"
    init=(catatonit --)
    [ -z "${with_systemd:-}" ] || init=()
    exec setsid unshare --net --mount --pid --uts --ipc --cgroup --fork --kill-child --mount-proc "${init[@]}" "$script" --call "$work" boot
  ) </dev/null >"$work/state/log/init.log" 2>&1 &
  within 60 test -e "$work/state/started"
  pgrep -P $! >"$work/pid"
  inside import_images
}

boot() {
  local dir name
  # Copies of the machine's other mounts would keep their devices busy. Nothing propagates from here.
  findmnt -rno TARGET | sort -r | while read -r dir; do
    case $dir in / | /dev | /dev/* | /proc | /proc/* | /usr | /usr/* | /etc/* | /var) continue ;; esac
    case $work/ in "$dir"/*) continue ;; esac
    case $programs/ in "$dir"/*) continue ;; esac
    case $top/ in "$dir"/*) continue ;; esac
    umount -l "$dir" || true
  done
  mount -t sysfs -o ro sysfs /sys
  # In the cgroup namespace, the cluster's control group is the root, so the kubelet sees no other.
  mount -t tmpfs -o mode=755 tmpfs /sys/fs/cgroup
  cut -d: -f2 /proc/self/cgroup | grep . | while read -r name; do
    mkdir "/sys/fs/cgroup/${name#name=}"
    mount -t cgroup -o "$([[ $name = name=* ]] && echo none,)$name" cgroup "/sys/fs/cgroup/${name#name=}"
  done
  mount -t tmpfs -o mode=755 tmpfs /run
  mount -t overlay -o "lowerdir=/etc,upperdir=$work/state/etc,workdir=$work/state/etc-work" overlay /etc
  [ -z "${with_systemd:-}" ] || separate_system
  mount --bind "$work/state/lib" /var/lib
  mount --bind "$work/state/log" /var/log
  # The kubelet would set these for the whole machine. It finds files with the values that it wants instead,
  # and only the sysctls of this network can be written.
  mount --bind /proc/sys /proc/sys
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,ro /proc/sys
  for name in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    dir=$(mktemp -p /run)
    echo "${name#*=}" >"$dir"
    mount --bind "$dir" "/proc/sys/${name%=*}"
  done
  mount --make-rshared /

  hostname "$node_name"
  rm -f /etc/hostname
  rm -f /etc/hosts /etc/resolv.conf
  printf '127.0.0.1 localhost\n%s %s\n' "$address" "$node_name${endpoint:+ $endpoint}" >/etc/hosts
  echo 'nameserver 127.0.0.1' >/etc/resolv.conf
  [ -s /etc/machine-id ] || tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
  # A kernel may have nf_tables without its modules for NAT and for iptables' matches.
  for name in {iptables,ip6tables}{,-save,-restore}; do ln -sfn /usr/sbin/xtables-legacy-multi "/etc/alternatives/$name"; done
  ip link set lo up
  ip link add node0 type veth peer name nowhere
  ip address add "$address/24" dev node0
  ip link set nowhere up
  ip link set node0 up
  ip route add default dev node0
  echo 1 >/proc/sys/net/ipv4/ip_forward
  echo 1 >/proc/sys/net/bridge/bridge-nf-call-iptables

  mkdir -p /etc/containerd /etc/cni/net.d
  rm -f /etc/cni/net.d/*
  cat >/etc/cni/net.d/10-node.conflist <<END
{"cniVersion": "1.0.0", "name": "node", "plugins": [{"type": "bridge", "bridge": "cni0", "isDefaultGateway": true,
  "hairpinMode": true, "ipam": {"type": "host-local", "ranges": [[{"subnet": "$pods"}]]}}]}
END
  cat >/etc/containerd/config.toml <<END
version = 2
[plugins."io.containerd.internal.v1.opt"]
  path = "/var/lib/containerd/opt"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/pause:1"
  # Without CAP_SYS_RESOURCE, runc cannot lower a score.
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
END
  touch "$work/state/started"
  run_proxy >/var/log/kube-proxy.log 2>&1 &
  [ -z "${with_systemd:-}" ] || container=other exec /usr/lib/systemd/systemd --unit=multi-user.target --log-target=journal
  # What systemd does on a machine of kubeadm's.
  containerd >/var/log/containerd.log 2>&1 &
  while sleep 1; do (run_kubelet) || true; done >/var/log/kubelet.log 2>&1 &
  wait
}

run_kubelet() {
  until [ -s /var/lib/kubelet/config.yaml ] && [ -s /etc/kubernetes/kubelet.conf ]; do sleep 1; done
  exec kubelet --config /var/lib/kubelet/config.yaml --kubeconfig /etc/kubernetes/kubelet.conf --node-ip "$address"
}

run_proxy() {
  until [ -s /etc/kubernetes/proxy.yaml ]; do sleep 1; done
  exec kube-proxy --config /etc/kubernetes/proxy.yaml
}

# Gives systemd and dpkg their own /usr, /var and /dev. systemd sees none of the machine's units, which would clean its /tmp.
separate_system() {
  local dir name units=/usr/lib/systemd/system
  mkdir -p "$work"/state/{usr,usr-work,dev}
  mount -t overlay -o "lowerdir=/usr,upperdir=$work/state/usr,workdir=$work/state/usr-work" overlay /usr
  cp -a /var/lib/dpkg "$work/state/lib/"
  # This machine's Java may not be from a package.
  printf '%s\n' 'Package: local-java' 'Status: install ok installed' 'Version: 25' 'Architecture: all' 'Maintainer: none' \
    'Description: none' 'Provides: java25-runtime-headless' '' >>"$work/state/lib/dpkg/status"
  touch "$work/state/lib/dpkg/info/local-java.list"
  for dir in /var/{backups,cache,tmp} $units{,-generators} /etc/systemd; do
    mkdir -p "$work/state/empty$dir"
    mount --bind "$work/state/empty$dir" "$dir"
  done
  mount -t tmpfs -o mode=755 tmpfs "$work/state/dev"
  cp -a /dev/{null,zero,full,random,urandom,tty,kmsg} "$work/state/dev/"
  mount --bind "$work/state/dev" /dev
  mkdir /dev/pts
  mount -t devpts -o newinstance,ptmxmode=0666 devpts /dev/pts
  ln -s pts/ptmx /dev/ptmx
  ln -s /proc/self/fd /dev/fd

  for name in sysinit basic multi-user; do printf '[Unit]\nDefaultDependencies=no\n' >$units/$name.target; done
  echo 'Wants=systemd-journald.service containerd.service kubelet.service' >>$units/multi-user.target
  printf '[Journal]\nReadKMsg=no\nAudit=\nStorage=volatile\n' >/etc/systemd/journald.conf
  # DeviceAllow= and Delegate= are those of the real units. systemd empties the pods' control groups when it first uses a controller.
  cat >$units/systemd-journald.service <<END
[Unit]
DefaultDependencies=no
[Service]
ExecStart=/usr/lib/systemd/systemd-journald
StandardOutput=null
DeviceAllow=char-* rw
END
  cat >$units/containerd.service <<END
[Service]
ExecStart=$(command -v containerd)
StandardOutput=append:/var/log/containerd.log
Delegate=yes
KillMode=process
END
  cat >$units/kubelet.service <<END
[Service]
Environment=XDG_CACHE_HOME=${programs%/e2d/*} APPLIANCE=${APPLIANCE:-}
ExecStart=$script --call $work run_kubelet
StandardOutput=append:/var/log/kubelet.log
Restart=always
RestartSec=1
END
}

import_images() {
  local file
  say "containerd"
  within 60 ctr version
  for file in "$work/images/${image_prefix:-}"*.tar; do ctr -n k8s.io images import "$file"; done
}

init_cluster() {
  local i
  cat >kubeadm.yaml <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $address}
nodeRegistration: {name: node, criSocket: "unix:///run/containerd/containerd.sock", imagePullPolicy: Never, taints: []}
skipPhases: [addon/kube-proxy]
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short)
controlPlaneEndpoint: "${endpoint:-}"
imageRepository: localhost
etcd: {local: {imageTag: 3.6.0}}
dns: {imageTag: v1.8.4}
apiServer:
  extraArgs:
    - {name: feature-gates, value: MutatingAdmissionPolicy=true}
    - {name: runtime-config, value: admissionregistration.k8s.io/v1beta1=true}
controllerManager:
  extraArgs: [{name: leader-elect, value: "false"}, {name: flex-volume-plugin-dir, value: /var/lib/kubelet/flex}]
scheduler:
  extraArgs: [{name: leader-elect, value: "false"}]
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: cgroupfs
protectKernelDefaults: true
failSwapOn: false
oomScoreAdj: 0
volumePluginDir: /var/lib/kubelet/flex
# An image that is collected cannot be pulled again, and the disk is not the cluster's alone.
imageGCHighThresholdPercent: 100
evictionHard: {nodefs.available: "0%", imagefs.available: "0%"}
END
  say "kubeadm init"
  kubeadm init --config kubeadm.yaml --skip-token-print --ignore-preflight-errors=SystemVerification
  # With 0, kube-proxy leaves the machine's conntrack table alone.
  cat >/etc/kubernetes/proxy.new <<END
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
mode: iptables
clientConnection: {kubeconfig: /etc/kubernetes/admin.conf}
clusterCIDR: $pods
oomScoreAdj: 0
conntrack: {maxPerCore: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
END
  mv /etc/kubernetes/proxy.new /etc/kubernetes/proxy.yaml
  # This CoreDNS is too old for kubeadm's Corefile, and has nobody to forward to.
  kubectl -n kube-system create configmap coredns --dry-run=client -o yaml --from-literal=Corefile='cluster.local in-addr.arpa {
  errors
  health
  ready
  kubernetes cluster.local in-addr.arpa {
    pods insecure
    ttl 30
  }
  cache 30
}
. {
  template ANY ANY {
    rcode NXDOMAIN
  }
}' | kubectl replace -f -
  kubectl -n kube-system scale deployment/coredns --replicas=1
  kubectl -n kube-system delete pod -l k8s-app=kube-dns --wait=false
  kubectl apply -f - <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
END
  for i in {0..20}; do
    # Like a new ext4 of a CSI driver: it belongs to root, until the kubelet applies fsGroup.
    install -d -m 0755 "/var/lib/volumes/$i"
    install -d -m 0700 "/var/lib/volumes/$i/lost+found"
    cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: local-$i}
spec:
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: local
  local: {path: /var/lib/volumes/$i}
  # The label lost-volume on the node makes a volume unreachable.
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [
    {key: kubernetes.io/hostname, operator: In, values: [node]}, {key: lost-volume, operator: NotIn, values: [local-$i]}]}]}}
END
  done | kubectl apply -f -
  kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
  kubectl -n kube-system rollout status deployment/coredns --timeout=3m
  kubectl get nodes,pods -A
}

# The end of the first process ends all others of its namespace, and with them go the mounts and the network.
cluster_down() {
  local pid dir
  if pid=$(first_process); then
    kill -KILL "$pid"
    within 60 test ! -e "/proc/$pid"
  fi
  if [ -e "$work/cgroups" ]; then
    while read -r dir; do
      [ ! -d "$dir" ] || within 30 find "$dir" -depth -type d -delete
    done <"$work/cgroups"
  fi
  rm -rf --one-file-system "$work/state" "$work/pid" "$work/cgroups"
}
