# Three DigitalOcean droplets that have a tag in common. All have the same file.
# The token is given by E2D_DO_ACCESS_TOKEN, the keys of Spaces by E2D_DO_SPACES_KEY and
# E2D_DO_SPACES_SECRET.
apiVersion: e2d.crit.sh/v1beta1
kind: Configuration

cluster:
  size: 3

discovery:
  type: digitalocean/tags
  matches:
    etcd-production: ""

snapshot:
  interval: auto
  file: https://ams3.digitaloceanspaces.com/my-space/etcd/etcd.snapshot
  compression: gzip
