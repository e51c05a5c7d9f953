# An etcd cluster of three pods; see ../kubernetes.md. It needs the secret etcd-ca.
apiVersion: v1
kind: ConfigMap
metadata:
  name: etcd
data:
  e2d.yaml: |
    apiVersion: e2d.crit.sh/v1beta1
    # Below the volume's root, which is open to other users.
    dataDir: /var/lib/e2d/data
    cluster: {size: 3}
    listen: {web: "0.0.0.0:7981"}
    tls: {caCert: /etc/e2d/pki/ca.crt, caKey: /etc/e2d/pki/ca.key}
    discovery:
      type: kubernetes/pods
      matches: {service: etcd-peers}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcd
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: etcd
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - {apiGroups: [""], resources: [services], resourceNames: [etcd-peers], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: etcd
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: etcd}
subjects:
  - {kind: ServiceAccount, name: etcd}
---
# Gives each pod its name in DNS, also before it is ready: it needs the others for that.
apiVersion: v1
kind: Service
metadata:
  name: etcd-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: e2d, app.kubernetes.io/instance: etcd}
  ports:
    - {name: peer, port: 2380}
    - {name: web, port: 7981}
---
# For clients: the pods that are ready.
apiVersion: v1
kind: Service
metadata:
  name: etcd
spec:
  selector: {app.kubernetes.io/name: e2d, app.kubernetes.io/instance: etcd}
  ports:
    - {name: client, port: 2379}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: etcd
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: e2d, app.kubernetes.io/instance: etcd}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: etcd
spec:
  replicas: 3
  serviceName: etcd-peers
  # No pod is ready without the others.
  podManagementPolicy: Parallel
  # Longer than DNS may answer with a pod's former address: 30 s with CoreDNS.
  minReadySeconds: 40
  selector:
    matchLabels: {app.kubernetes.io/name: e2d, app.kubernetes.io/instance: etcd}
  template:
    metadata:
      labels: {app.kubernetes.io/name: e2d, app.kubernetes.io/instance: etcd}
    spec:
      serviceAccountName: etcd
      # Their variables could look like settings of e2d or etcd.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 7980
        runAsGroup: 7980
        fsGroup: 7980
        # Otherwise each start opens data and keys to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: e2d, app.kubernetes.io/instance: etcd}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: e2d, app.kubernetes.io/instance: etcd}
      containers:
        - name: e2d
          image: registry.example/e2d:0.1.0
          args: [run, -c, /etc/e2d.yaml]
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: E2D_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # With the cluster's domain, as in the pod's /etc/hosts: there it is right at once.
            - name: E2D_HOST
              value: $(E2D_NAME).etcd-peers.$(NAMESPACE).svc.cluster.local
            - name: E2D_SERVER_NAMES
              value: etcd,etcd.$(NAMESPACE),etcd.$(NAMESPACE).svc,etcd.$(NAMESPACE).svc.cluster.local
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: gossip, containerPort: 7980}
            - {name: web, containerPort: 7981}
          readinessProbe:
            httpGet: {path: /ready, port: web}
            periodSeconds: 2
            timeoutSeconds: 2
          # Not /ready or /health: a node that waits for others is only delayed by a restart.
          livenessProbe:
            httpGet: {path: /metrics, port: web}
            periodSeconds: 30
            timeoutSeconds: 20
            failureThreshold: 10
          lifecycle:
            # Until no machine sends new connections here.
            preStop:
              exec: {command: [sleep, "5"]}
          resources:
            requests: {cpu: 250m, memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/e2d}
            # The image's /etc/e2d.yaml is a link into this directory.
            - {name: config, mountPath: /etc/e2d/config, readOnly: true}
            - {name: ca, mountPath: /etc/e2d/pki, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap: {name: etcd}
        - name: ca
          # 0440
          secret: {secretName: etcd-ca, defaultMode: 288}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
