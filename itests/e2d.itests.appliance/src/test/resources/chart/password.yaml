antiAffinity: preferred
tls: {plainClients: true}
auth: {rootPassword: "a: 'b' #{{ c }}"}
backup: {url: "file:///backups/etcd/etcd.snapshot", existingClaim: backups, interval: 30m}
extraEnv: [{name: TZ, value: UTC}]
extraVolumes: [{name: more, emptyDir: {}}]
extraVolumeMounts: [{name: more, mountPath: /more}]
