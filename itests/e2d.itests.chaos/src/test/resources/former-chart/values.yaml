replicaCount: 1
removeMemberOnContainerTermination: false
auth: {rbac: {rootPassword: ""}, token: {ttl: 10m}}
readinessProbe: {initialDelaySeconds: 60}
image: {tag: 3.5.21}
program: etcd
