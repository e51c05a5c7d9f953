# The companion of kubeadm's etcd, for the service e2d-companion on each machine of the control plane.
# The credentials are in /etc/e2d.conf: E2D_AWS_ACCESS_KEY and E2D_AWS_SECRET_KEY.
# Backups hold all Secrets. Before the first start, add encryption and companion.saveFiles as in docs/start/companion.md.
apiVersion: e2d.crit.sh/v1beta1
kind: Configuration

companion:
  of: kubeadm

snapshot:
  file: s3://backups/prod/etcd.snapshot
  compression: zstd
