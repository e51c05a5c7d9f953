# Three nodes whose backups are in an S3 server of one's own, with changes stored every two seconds
# in between. The credentials are in /etc/e2d.conf: E2D_AWS_ACCESS_KEY and E2D_AWS_SECRET_KEY.
apiVersion: e2d.crit.sh/v1beta1
kind: Configuration

cluster:
  size: 3
discovery:
  initialPeers: [10.0.2.15:7980, 10.0.2.16:7980, 10.0.2.17:7980]

snapshot:
  file: s3://backups/prod/etcd.snapshot
  interval: auto
  compression: zstd
  deltaInterval: 2s
  s3:
    endpoint: https://minio.example:9000
    pathStyle: true
