# Five nodes of an Amazon EC2 Auto Scaling group. All have the same file.
apiVersion: e2d.crit.sh/v1beta1
kind: Configuration

cluster:
  size: 5
  # A node that the group replaced is gone for good: do not wait long for it.
  healthCheckInterval: 30s
  healthCheckTimeout: 2m

discovery:
  type: aws/autoscaling-group
  # Without a name, the group that this instance belongs to.
  matches:
    name: my-asg

# Credentials come from the instance's role, or from E2D_AWS_ACCESS_KEY and E2D_AWS_SECRET_KEY.
snapshot:
  interval: auto
  file: s3://my-bucket/etcd/etcd.snapshot
  compression: gzip
