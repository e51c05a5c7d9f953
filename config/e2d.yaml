# Configuration of one e2d node. Unchanged, it runs a single-member cluster. All keys are optional, and
# commented keys show the default or an example. Durations use Go syntax: 300ms, 30s, 5m, 1h30m.
#
# Environment variables supply keys that this file omits; see e2d.conf. Keys marked "live" apply when
# you save the file, keys marked "rolling" after an automatic rolling restart of etcd, and the others at
# the next start. Check the file with "e2d config validate".

apiVersion: e2d.crit.sh/v1beta1
kind: Configuration

# The member name. Default: the name in the data directory, or one generated at the first start.
#name: node-1

# The directory for etcd's data and e2d's state. etcd expects mode 0700.
dataDir: /var/lib/etcd

# The address advertised to peers and clients. Default: detected; see "e2d config show".
#host: 10.0.2.15

cluster:
  # The number of members: 1, 3, 5 or 7. Use the same value on all nodes (live).
  size: 1
  # Identifies the cluster. Nodes with a different token cannot join.
#  token: e2d
  # How long a node waits for a cluster before its status asks you to intervene (live).
#  bootstrapTimeout: 30m
  # The health check interval, and how long a member may be down before e2d removes it (live).
#  healthCheckInterval: 1m
#  healthCheckTimeout: 5m
  # How the cluster recovers after a majority has lost its data: automatic (after healthCheckTimeout) or
  # manual (with "e2d recover") (live).
#  recovery: automatic

# TCP listen addresses. These values accept only local connections. For a multi-node cluster or remote
# clients, remove them to listen on 0.0.0.0. Without "tls" below, anyone who can reach these ports can
# read and change all data.
listen:
  client: 127.0.0.1:2379
  peer: 127.0.0.1:2380
  gossip: 127.0.0.1:7980
  # Serves /health, /ready and /metrics without authentication; "off" disables it. Default: loopback,
  # together with the status page, whose URL "e2d page" prints (live).
#  web: 0.0.0.0:7981
  # Serves the status page over TLS to users with a certificate or token. Default: disabled (live).
#  page: 0.0.0.0:7982

# PEM files. Create the CA with "e2d certs init". The node uses it to secure gossip and
# issue etcd's certificates.
#tls:
#  caCert: /etc/e2d/pki/ca.crt
#  caKey: /etc/e2d/pki/ca.key
  # The lifetime of those certificates, which are renewed automatically. 0 disables issuing them.
#  certLife: 2160h
  # Your own certificates and keys for etcd (rolling).
#  serverCert: /etc/e2d/pki/server.crt
#  serverKey: /etc/e2d/pki/server.key
#  peerCert: /etc/e2d/pki/peer.crt
#  peerKey: /etc/e2d/pki/peer.key
  # A separate CA for the peer certificates keeps clients away from the peer and gossip ports.
#  peerCaCert: /etc/e2d/pki/peer-ca.crt
  # If true, etcd also accepts clients without TLS.
#  plainClients: false
  # Enable this only while you migrate a running cluster to TLS.
#  allowPlaintext: false

#etcd:
  # The etcd binary. Default: the bundled etcd, or else the one on PATH (rolling).
#  binary: /usr/bin/etcd
  # Additional etcd flags, without the leading dashes (rolling).
#  flags: {quota-backend-bytes: 8589934592, auto-compaction-retention: 1h}

# A PEM file with the certificates of trusted plugin signers or their CAs. Default: plugins need no
# signature (live).
#plugins:
#  signers: /etc/e2d/pki/plugins.pem

# Peer discovery. A multi-node cluster requires initialPeers or type (live).
#discovery:
#  initialPeers: [10.0.2.15:7980, 10.0.2.17:7980]
#  type: aws/autoscaling-group
#  matches:
#    name: my-asg

# Backups are disabled until you set file (live).
#snapshot:
#  file: file:///var/backups/etcd/snapshot
  # A second backup store, which receives its own backups on the same schedule.
#  secondary: s3://offsite/etcd/snapshot
  # Another cluster's backup store, used read-only. Nodes without data or backups restore from it.
#  restoreFrom: file:///mnt/production/etcd/snapshot
  # The interval of full backups. auto takes them as needed, which uploads much less. Default: 5m.
#  interval: auto
  # The interval of incremental backups. 0 disables them. Default: 10s.
#  deltaInterval: 10s
  # The interval of restore tests. Default: 0 (disabled).
#  drillInterval: 24h
  # none, gzip or zstd.
#  compression: none
  # Encrypts backups with the first key in this file. Create it with "e2d keys generate".
#  keyFile: /etc/e2d/pki/backup.key
  # Without keyFile, encrypts backups with a key derived from tls.caKey.
#  encryption: true
  # Whether to compress encrypted backups. Their sizes can then leak information about the content.
#  compressEncrypted: false
  # sealed, or e2d for backups that criticalstack/e2d can restore.
#  format: sealed
  # How long to retain all, hourly and daily backups, and the minimum number to retain.
#  keep:
#    all: 1h
#    hourly: 24h
#    daily: 720h
#    atLeast: 3
    # The point-in-time recovery window. Default: 7d with auto, otherwise 0.
#    changes: 7d
  # Settings for S3 and compatible servers. Credentials come from the environment or the instance role.
#  s3:
#    endpoint: https://minio.example:9000
#    region: eu-central-1
#    pathStyle: true
#    caCert: /etc/e2d/s3-ca.crt
#    serverSideEncryption: aws:kms
#    kmsKeyId: alias/etcd-backups
#    roleArn: arn:aws:iam::123456789012:role/etcd-backup
#    roleSessionName: node-1

# A recovery bundle is one encrypted file with a backup, the configuration and the keys. Keep bundles in
# a second store (live).
#bundle:
#  url: file:///mnt/offsite/e2d/
#  passphraseFile: /etc/e2d/pki/passphrase
#  interval: 24h
#  keep: 3

# Where to send alerts for problems that last longer than "after". Use the same on all nodes (live).
#alerts:
#  webhook: https://hooks.example/etcd
  # json, slack or alertmanager. Default: detected from the URL.
#  format: json
#  command: 'logger -p daemon.err "$ALERT_SUMMARY"'
#  after: 1m
  # Whether to alert on mass deletions, such as that of a Kubernetes namespace.
#  massDeletions: false

# If false, the status page hides the names of keys, namespaces and resources (live).
#page:
#  keyNames: true
