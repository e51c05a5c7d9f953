# The page "Running as pods" of e2d's manual (docs/kubernetes/chart.md) explains these values with examples.

image:
  # The name of the image that you have built and pushed. It may end in a tag or a digest.
  repository: ""
  # The default is the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # The names of secrets for the registry. Those in global.imagePullSecrets are added.
  pullSecrets: []

# The number of members: 1, 3, 5 or 7.
size: 3

# The objects are called RELEASE-etcd, or RELEASE if that contains "etcd". The first value replaces the word "etcd", and the
# second the whole name. Neither they nor the domain can be changed later.
nameOverride: ""
fullnameOverride: ""
clusterDomain: cluster.local

# The volume of each member. Kubernetes does not let an upgrade change these values.
storage:
  size: 10Gi
  # The default is the cluster's default class. With "-", the claims ask for volumes without a class.
  className: ""

resources:
  requests: {cpu: 250m, memory: 1Gi}

# With "required", no two members share a machine. With "preferred", they may. Both prefer different zones.
antiAffinity: required
# A podAntiAffinity in here replaces the one above.
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""

tls:
  # Leave this on. Kubernetes reuses addresses, and TLS keeps a member from mistaking an unrelated pod for its peer.
  enabled: true
  # With true, clients may also connect without TLS. The members keep it among themselves.
  plainClients: false
  # A secret with the certificate and the key of your authority. Without it and without cert-manager, the chart makes an
  # authority once, and looks it up afterwards. Argo CD and `helm template` cannot look it up, so they need one of the two.
  existingSecret: ""
  existingSecretKeys: {cert: ca.crt, key: ca.key}
  certManager:
    # With true, cert-manager makes the authority, and makes and renews the certificates of the clients.
    enabled: false
  # Each of these names gets a secret FULLNAME-NAME-tls with a client certificate, unless existingSecret is set. The name is
  # the certificate's common name, which etcd takes as the user.
  clients: [client]
  # Further names or addresses at which clients reach the cluster, such as a load balancer's.
  serverNames: []

# With a password, given here or in a secret, the nodes create etcd's user root and enable authentication.
auth:
  rootPassword: ""
  existingSecret: ""
  existingSecretKey: password

backup:
  # Where the newest backup is kept, such as s3://BUCKET/etcd.snapshot. Without it, there are no backups.
  url: ""
  # The backup.url of another cluster, which is only read. A new cluster with this value starts as its copy.
  restoreFrom: ""
  # With "auto", changes are stored all the time. With a duration such as 30m, only full backups are made.
  interval: auto
  # The key is derived from that of the authority, so keep a copy of the authority outside of Kubernetes.
  encryption: false
  # The keys of snapshot.s3 in e2d's configuration, such as endpoint, pathStyle and kmsKeyId. Here, caCert may also be the text of
  # the certificate.
  s3: {}
  # The store's credentials as environment variables, such as AWS_ACCESS_KEY_ID, given here or in a secret. Each entry is also
  # a file in /etc/e2d/credentials.
  credentials: {}
  existingSecret: ""
  # A claim that all pods can write to. It is mounted at /backups, for a url like file:///backups/etcd/etcd.snapshot.
  existingClaim: ""
  # With true, the chart accepts a URL of any kind, for a store whose plugin you have added to the image.
  plugin: false

standby:
  # The backup.url of the primary. A new cluster with this value becomes its standby.
  follow: ""

# These values make the release a companion of the cluster's own etcd; see docs/start/companion.md. It then runs no etcd, but one
# pod on each machine of the control plane. It needs backup.url, and a namespace that admits privileged pods, such as kube-system.
companion:
  # Who runs etcd: kubeadm, kubespray, k3s or rke2.
  of: ""
  # etcd's data directory on the machines, if it is not the usual one. With "off", it is not mounted.
  etcdDataDir: ""
  # kubeadm's certificatesDir, if it is not /etc/kubernetes/pki.
  certificatesDir: ""
  # With true, the control plane's keys and configuration are mounted read-only and saved with the backups. It needs backup.encryption.
  saveFiles: false
  # More files and directories to save, such as an encryption configuration outside /etc/kubernetes. End a directory with "/".
  # For a file, its directory is mounted. A pod does not start on a machine that lacks one of these directories.
  extraPaths: []
  # The machine's resolver works without the cluster. Only ClusterFirstWithHostNet finds a store or a webhook behind a service.
  dnsPolicy: Default
  # With less CPU than etcd requests, etcd goes first.
  resources:
    requests: {cpu: 50m, memory: 256Mi}

# These values take over a release of Bitnami's chart with its volumes; see docs/kubernetes/bitnami.md. Keep them after the move.
bitnami:
  enabled: false
  # The secret with the key that signs etcd's tokens, usually FULLNAME-jwt-token.
  tokenSecret: ""
  # The minor version of an etcd that you have added to the image, if the members do not run 3.5, 3.6 or 3.7.
  etcdVersion: "3.5"

# Any other key of e2d's configuration, such as {etcd: {flags: {quota-backend-bytes: 8GB}}}. If one holds a secret, such as
# etcd.password or alerts.webhook, the configuration is kept in the secret FULLNAME-config instead of a ConfigMap.
config: {}

# The service for clients.
service:
  # The default is the name of the other objects.
  name: ""
  type: ClusterIP
  port: 2379
  annotations: {}

serviceAccount:
  create: true
  name: ""
  # For example, those of a workload identity for the store.
  annotations: {}

metrics:
  # The first two need the Prometheus Operator. The labels are those by which your Prometheus and Grafana select objects.
  serviceMonitor: {enabled: false, interval: 30s, labels: {}}
  rules: {enabled: false, labels: {}}
  dashboard: {enabled: false, labels: {grafana_dashboard: "1"}}

networkPolicy:
  # With true, only members reach the ports of members. The lists have the form of "from" in a NetworkPolicy, and an empty
  # one admits nobody else.
  enabled: false
  clients: [{podSelector: {}}]
  metrics: [{namespaceSelector: {}}]

podSecurityContext:
  runAsNonRoot: true
  # On OpenShift, a new release omits these three IDs, unless you change one or set securityContext.runAsUser.
  runAsUser: 7980
  runAsGroup: 7980
  fsGroup: 7980
  # Otherwise each start opens data and keys to the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

commonLabels: {}
podLabels: {}
podAnnotations: {}
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
initContainers: []
