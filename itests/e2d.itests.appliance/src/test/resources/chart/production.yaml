size: 5
image: {tag: 20260101, pullSecrets: [registry]}
storage: {size: 50Gi, className: fast}
resources: {limits: {memory: 4Gi}}
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: Exists}]}]
nodeSelector: {etcd: true}
tolerations: [{key: etcd, operator: Exists}]
topologySpreadConstraints: [{maxSkew: 1, topologyKey: rack, whenUnsatisfiable: ScheduleAnyway, labelSelector: {}}]
priorityClassName: system-cluster-critical
tls: {certManager: {enabled: true}, clients: [apisix, "no"], serverNames: [etcd.example, "fd00::7"]}
backup:
  url: s3://backups/etcd.snapshot
  secondary: s3://offsite/etcd.snapshot?endpoint=https://127.0.0.1:9001&profile=offsite
  encryption: true
  s3: {endpoint: "https://127.0.0.1:9000", region: east, pathStyle: true}
  credentials: {AWS_ACCESS_KEY_ID: "0123", AWS_SECRET_ACCESS_KEY: "a: #b"}
config:
  cluster: {token: "0123"}
  etcd: {flags: {quota-backend-bytes: 8589934592, snapshot-count: 10000000}}
  snapshot: {drillInterval: 24h, keep: {daily: 90d}}
  alerts: {command: "echo '{{ .Values }}' \"$HOME\": #yes"}
service: {type: LoadBalancer, port: 443, annotations: {internal: true}}
serviceAccount: {annotations: {account: 123456789012}}
metrics: {serviceMonitor: {enabled: true, labels: {release: prometheus}}, rules: {enabled: true}, dashboard: {enabled: true}}
networkPolicy: {enabled: true}
commonLabels: {team: "007"}
podAnnotations: {note: "first\n---\nkind: {{ second }}"}
