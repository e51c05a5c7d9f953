# One of three nodes with fixed addresses. Each node has this file with its own host.
apiVersion: e2d.crit.sh/v1beta1
kind: Configuration

host: 10.0.2.15
cluster:
  size: 3
  token: example

discovery:
  # Every node may list all three; a node passes over its own address.
  initialPeers:
    - 10.0.2.15:7980
    - 10.0.2.16:7980
    - 10.0.2.17:7980

# Before real use: make a CA with "e2d certs init" and name its files.
#tls:
#  caCert: /etc/e2d/pki/ca.crt
#  caKey: /etc/e2d/pki/ca.key

snapshot:
  interval: auto
  file: file:///mnt/shared/etcd/etcd.snapshot
  compression: gzip
