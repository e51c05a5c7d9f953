companion: {of: rke2}
backup:
  url: s3://backups/etcd.snapshot
  encryption: true
  credentials: {AWS_ACCESS_KEY_ID: key, AWS_SECRET_ACCESS_KEY: secret}
tls: {existingSecret: authority}
config:
  alerts: {webhook: "https://alerts.example/hook"}
metrics:
  serviceMonitor: {enabled: true}
  rules: {enabled: true}
