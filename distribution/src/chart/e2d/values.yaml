# See docs/kubernetes/chart.md in e2d's manual for examples.

image:
  # The image that you built and pushed. It may include a tag or digest.
  repository: ""
  # The default is the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of image pull Secrets, in addition to global.imagePullSecrets.
  pullSecrets: []

# The number of members: 1, 3, 5 or 7.
size: 3

# Resources are named RELEASE-etcd, or RELEASE if that contains "etcd". nameOverride replaces "etcd", and fullnameOverride
# replaces the whole name. These three values cannot be changed later.
nameOverride: ""
fullnameOverride: ""
clusterDomain: cluster.local

# Each member's PVC. Upgrades cannot change these values.
storage:
  size: 10Gi
  # Empty selects the default StorageClass, and "-" selects volumes without a class.
  className: ""

resources:
  requests: {cpu: 250m, memory: 1Gi}

# "required" puts each member on a different node, and "preferred" lets members share one. Both prefer different zones.
antiAffinity: required
# A podAntiAffinity here overrides antiAffinity.
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""

tls:
  # Keep TLS enabled. Kubernetes reuses pod IPs, and mTLS stops a member from mistaking an unrelated pod for its peer.
  enabled: true
  # If true, clients may also connect without TLS. Peer traffic still uses TLS.
  plainClients: false
  # A Secret with your CA certificate and key. By default, the chart generates a CA once and looks it up on upgrades. Argo CD and
  # `helm template` do not support lookups, so they require existingSecret, certManager or a company CA.
  existingSecret: ""
  existingSecretKeys: {cert: ca.crt, key: ca.key}
  certManager:
    # If true, cert-manager creates the CA, and issues and renews the client certificates.
    enabled: false
    # A company CA, such as {kind: ClusterIssuer, name: company}. It issues all certificates, and the chart creates no CA.
    issuerRef: {}
    # Fields of those Certificates that the issuer's policy requires: duration, renewBefore, privateKey, subject, secretTemplate.
    spec: {}
  # Instead of issuerRef, Secrets with the members' certificates from a company CA, as tls.crt, tls.key and ca.crt.
  serverSecret: ""
  peerSecret: ""
  # The only common name that the peer and gossip ports accept. With issuerRef, the default is FULLNAME-peers.NAMESPACE.svc.
  peerCommonName: ""
  # The company CA's certificate, if not the ca.crt beside the server certificate: {configMap: NAME} or {secret: NAME}. Add
  # "key" for another entry than ca.crt.
  caCert: {}
  # A separate CA for peerSecret, in the same form. It makes peerCommonName optional.
  peerCaCert: {}
  # A company CA requires a root password in auth. If true, it does not, and every certificate of that CA has full access.
  allowAllClients: false
  # Each name gets a client certificate in the Secret FULLNAME-NAME-tls, if the chart or cert-manager issues certificates. The
  # name is the certificate's common name, which etcd treats as the username.
  clients: [client]
  # Additional SANs for the server certificates, such as a load balancer's name or IP address.
  serverNames: []

# If you set a password, here or in a Secret, the nodes create etcd's root user and enable authentication.
auth:
  rootPassword: ""
  existingSecret: ""
  existingSecretKey: password

backup:
  # The URL of the latest backup, such as s3://BUCKET/etcd.snapshot. Backups are disabled until you set it. The nodes
  # remember it, so only "off" disables them again.
  url: ""
  # The URL in a second store, which receives its own backups. For another S3 server, add its settings to the URL; see
  # docs/kubernetes/chart.md. Only "off" removes it again.
  secondary: ""
  # Another cluster's backup.url, used read-only. A new cluster starts as a copy of that cluster.
  restoreFrom: ""
  # The interval of full backups, such as 30m. "auto" takes them as needed. Incremental backups are taken in between.
  interval: auto
  # Without keySecret, the encryption key is derived from the CA key, so keep a copy of the CA outside Kubernetes. Without a
  # value, backups are encrypted if keySecret is set, or if the data has been in encrypted backups before.
  encryption: null
  # A Secret whose entry "keys" holds one backup key per line. The first key encrypts. Keep a copy outside Kubernetes.
  keySecret: ""
  # e2d's snapshot.s3 settings, such as endpoint, pathStyle and kmsKeyId. caCert also accepts an inline PEM certificate.
  s3: {}
  # The backup store's credentials as environment variables, such as AWS_ACCESS_KEY_ID, set here or in a Secret. Each entry is
  # also mounted as a file in /etc/e2d/credentials.
  credentials: {}
  existingSecret: ""
  # A ReadWriteMany PVC to mount at /backups, for a url like file:///backups/etcd/etcd.snapshot.
  existingClaim: ""
  # If true, the chart accepts any URL scheme. Use it with a storage plugin that you added to the image.
  plugin: false

standby:
  # The primary's backup.url. A new cluster becomes a read-only standby of that primary.
  follow: ""

# A companion backs up the Kubernetes cluster's own etcd; see docs/start/companion.md. The release then runs a DaemonSet on the
# control plane instead of etcd. It requires backup.url, and a namespace that allows privileged pods, such as kube-system.
companion:
  # The tool that manages etcd: kubeadm, kubespray, k3s or rke2.
  of: ""
  # etcd's data directory on the host, if it is not the default. "off" disables the mount.
  etcdDataDir: ""
  # kubeadm's certificatesDir, if it is not /etc/kubernetes/pki.
  certificatesDir: ""
  # If true, the control plane's keys and configuration are mounted read-only and backed up. Requires encrypted backups.
  saveFiles: false
  # Additional paths to back up, such as an encryption configuration outside /etc/kubernetes. End directories with "/". For a
  # file, the parent directory is mounted. A pod does not start on a node that lacks one of these directories.
  extraPaths: []
  # The host's resolver works even when the cluster is down. Use ClusterFirstWithHostNet if the store or webhook is a Service.
  dnsPolicy: Default
  # Request less CPU than etcd, so that etcd has priority.
  resources:
    requests: {cpu: 50m, memory: 256Mi}

# In-place migration from Bitnami's chart; see docs/kubernetes/bitnami.md. Keep these values after the migration.
bitnami:
  enabled: false
  # The Secret with etcd's JWT signing key, usually FULLNAME-jwt-token.
  tokenSecret: ""
  # The minor version of an etcd that you have added to the image, if the members do not run 3.5, 3.6 or 3.7.
  etcdVersion: "3.5"

# Any other e2d configuration, such as {etcd: {flags: {quota-backend-bytes: 8GB}}}. If it includes a secret, such as etcd.password
# or alerts.webhook, the chart stores it in the Secret FULLNAME-config instead of a ConfigMap.
config: {}

# The client Service.
service:
  # The default is FULLNAME.
  name: ""
  type: ClusterIP
  port: 2379
  annotations: {}

serviceAccount:
  create: true
  name: ""
  # For example, workload identity annotations for the backup store.
  annotations: {}

metrics:
  # serviceMonitor and rules require the Prometheus Operator. Set the labels that your Prometheus and Grafana select.
  serviceMonitor: {enabled: false, interval: 30s, labels: {}}
  rules: {enabled: false, labels: {}}
  dashboard: {enabled: false, labels: {grafana_dashboard: "1"}}

networkPolicy:
  # If true, only members can reach the peer and gossip ports. clients and metrics are NetworkPolicy "from" lists, except that an
  # empty list allows no additional sources.
  enabled: false
  clients: [{podSelector: {}}]
  metrics: [{namespaceSelector: {}}]

podSecurityContext:
  runAsNonRoot: true
  # On OpenShift, a new release omits these three IDs, unless you change one or set securityContext.runAsUser.
  runAsUser: 7980
  runAsGroup: 7980
  fsGroup: 7980
  # Without this policy, every pod start gives the group access to the data and keys.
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
