clusterDomain: west.example
tls: {existingSecret: primary, existingSecretKeys: {cert: tls.crt, key: tls.key}}
auth: {existingSecret: passwords, existingSecretKey: etcd-root}
backup: {url: "gs://west/etcd.snapshot", encryption: true, existingSecret: google}
standby: {follow: "gs://east/etcd.snapshot"}
networkPolicy: {enabled: true, clients: [], metrics: []}
