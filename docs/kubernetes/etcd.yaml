# An etcd cluster of three pods; see chart.md. It needs the secret etcd-ca. ChartIT generates this file.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "etcd"
  labels:
    app.kubernetes.io/instance: "etcd"
    app.kubernetes.io/name: "e2d"
spec:
  maxUnavailable: 1
  # Otherwise two broken pods would keep each other from being replaced.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: e2d
      app.kubernetes.io/instance: "etcd"
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "etcd"
  labels:
    app.kubernetes.io/instance: "etcd"
    app.kubernetes.io/name: "e2d"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: "etcd"
  labels:
    app.kubernetes.io/instance: "etcd"
    app.kubernetes.io/name: "e2d"
data:
  e2d.yaml: |
    apiVersion: e2d.crit.sh/v1beta1
    cluster:
      size: 3
    dataDir: /var/lib/e2d/data
    discovery:
      matches:
        service: etcd-peers
        statefulSet: etcd
      type: kubernetes/pods
    etcd:
      flags:
        peer-cert-allowed-cn: e2d-peer
    listen:
      web: 0.0.0.0:7981
    tls:
      caCert: /etc/e2d/pki/ca.crt
      caKey: /etc/e2d/pki/ca.key
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: "etcd"
  labels:
    app.kubernetes.io/instance: "etcd"
    app.kubernetes.io/name: "e2d"
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - {apiGroups: [""], resources: [services], resourceNames: [etcd-peers], verbs: [get]}
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: ["etcd"], verbs: [get]}
  - apiGroups: [""]
    resources: [pods/eviction]
    resourceNames:
      - etcd-0
      - etcd-1
      - etcd-2
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "etcd"
  labels:
    app.kubernetes.io/instance: "etcd"
    app.kubernetes.io/name: "e2d"
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: "etcd"}
subjects:
  - {kind: ServiceAccount, name: "etcd"}
---
# This service gives each pod its name in DNS, also before it is ready, because it needs the others to become ready.
apiVersion: v1
kind: Service
metadata:
  name: "etcd-peers"
  labels:
    app.kubernetes.io/component: "peers"
    app.kubernetes.io/instance: "etcd"
    app.kubernetes.io/name: "e2d"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: e2d
    app.kubernetes.io/instance: "etcd"
  ports:
    - {name: peer, port: 2380}
    - {name: web, port: 7981}
---
# This service leads clients to the pods that are ready.
apiVersion: v1
kind: Service
metadata:
  name: "etcd"
  labels:
    app.kubernetes.io/instance: "etcd"
    app.kubernetes.io/name: "e2d"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: e2d
    app.kubernetes.io/instance: "etcd"
  ports:
    - {name: client, port: 2379, targetPort: 2379}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "etcd"
  labels:
    app.kubernetes.io/instance: "etcd"
    app.kubernetes.io/name: "e2d"
spec:
  replicas: 3
  serviceName: etcd-peers
  # No pod is ready without the others.
  podManagementPolicy: Parallel
  # Kubernetes would stop a healthy pod while another is down, so the nodes replace outdated pods themselves.
  # The null removes a default that an existing set may have.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  selector:
    matchLabels:
      app.kubernetes.io/name: e2d
      app.kubernetes.io/instance: "etcd"
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: "etcd"
        app.kubernetes.io/name: "e2d"
    spec:
      serviceAccountName: "etcd"
      terminationGracePeriodSeconds: 90
      # Their variables could look like settings of e2d or etcd.
      enableServiceLinks: false
      securityContext:
        fsGroup: 7980
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 7980
        runAsNonRoot: true
        runAsUser: 7980
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: etcd
                  app.kubernetes.io/name: e2d
              topologyKey: topology.kubernetes.io/zone
            weight: 100
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/instance: etcd
                app.kubernetes.io/name: e2d
            topologyKey: kubernetes.io/hostname
      containers:
        - name: e2d
          image: "registry.example/e2d:2.0.0-SNAPSHOT"
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          args: [run, -c, /etc/e2d.yaml]
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: E2D_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # With the cluster's domain, the name is in the pod's /etc/hosts, where it is right at once.
            - name: E2D_HOST
              value: $(E2D_NAME).etcd-peers.$(NAMESPACE).svc.cluster.local
            - name: E2D_SERVER_NAMES
              value: "etcd,etcd.$(NAMESPACE),etcd.$(NAMESPACE).svc,etcd.$(NAMESPACE).svc.cluster.local"
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: gossip, containerPort: 7980}
            - {name: web, containerPort: 7981}
          readinessProbe:
            httpGet: {path: /ready, port: web}
            periodSeconds: 2
            timeoutSeconds: 2
          # This is not /ready or /health, because a restart only delays a node that waits for others.
          livenessProbe:
            httpGet: {path: /metrics, port: web}
            periodSeconds: 30
            timeoutSeconds: 20
            failureThreshold: 10
          lifecycle:
            # The node serves until no machine sends new connections here.
            preStop:
              exec: {command: [sleep, "5"]}
          resources:
            requests:
              cpu: 250m
              memory: 1Gi
          volumeMounts:
            # dataDir is below the volume's root, which is open to other users.
            - {name: data, mountPath: /var/lib/e2d}
            # The image's /etc/e2d.yaml is a link into this directory.
            - {name: config, mountPath: /etc/e2d/config, readOnly: true}
            - {name: ca, mountPath: /etc/e2d/pki, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap: {name: "etcd"}
        - name: ca
          secret:
            secretName: "etcd-ca"
            # 0440
            defaultMode: 288
            items:
              - {key: "ca.crt", path: ca.crt}
              - {key: "ca.key", path: ca.key}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: "10Gi"}
