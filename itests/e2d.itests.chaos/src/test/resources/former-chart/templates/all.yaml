{{- $name := .Release.Name }}
{{- $labels := dict "app.kubernetes.io/name" "etcd" "app.kubernetes.io/instance" $name "app.kubernetes.io/component" "etcd" | toJson }}
{{- $suffix := printf "%s.svc.cluster.local" .Release.Namespace }}
{{- $domain := printf "%s-headless.%s" $name $suffix }}
{{- $founders := list }}
{{- range until (int .Values.replicaCount) }}
{{- $founders = append $founders (printf "%s-%d=http://%s-%d.%s:2380" $name . $name . $domain) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata: {name: {{ $name }}}
data: {etcd-root-password: {{ b64enc .Values.auth.rbac.rootPassword }}}
---
apiVersion: v1
kind: Secret
metadata: {name: {{ $name }}-jwt-token}
data: {jwt-token.pem: {{ (lookup "v1" "Secret" .Release.Namespace (print $name "-jwt-token")).data | default dict | values | first | default (genPrivateKey "rsa" | b64enc) }}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: {{ $name }}}
automountServiceAccountToken: false
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: {{ $name }}}
spec: {minAvailable: 51%, selector: {matchLabels: {{ $labels }}}}
{{- range list "" "-headless" }}
---
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}{{ . }}}
spec:
  {{- if . }}
  clusterIP: None
  publishNotReadyAddresses: true
  {{- end }}
  selector: {{ $labels }}
  ports: [{name: client, port: 2379, targetPort: client}, {name: peer, port: 2380, targetPort: peer}]
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ $name }}}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ $name }}-headless
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  selector: {matchLabels: {{ $labels }}}
  template:
    metadata: {labels: {{ $labels }}}
    spec:
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: false
      securityContext: {fsGroup: 1001, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: etcd
          image: registry.example/etcd:{{ .Values.image.tag }}-debian-12-r0
          command: ["/usr/lib/e2d/etcd/{{ .Values.program }}"]
          securityContext: {runAsUser: 1001, runAsGroup: 1001, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          env:
            - {name: ETCD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ETCD_ROOT_PASSWORD, valueFrom: {secretKeyRef: {name: {{ $name }}, key: etcd-root-password}}}
            - {name: ETCD_DATA_DIR, value: /bitnami/etcd/data}
            - {name: ETCD_AUTH_TOKEN, value: "jwt,priv-key=/opt/bitnami/etcd/certs/token/jwt-token.pem,sign-method=RS256,ttl={{ .Values.auth.token.ttl }}"}
            - {name: ETCD_LISTEN_CLIENT_URLS, value: "http://0.0.0.0:2379"}
            - {name: ETCD_LISTEN_PEER_URLS, value: "http://0.0.0.0:2380"}
            - {name: ETCD_ADVERTISE_CLIENT_URLS, value: "http://$(ETCD_NAME).{{ $domain }}:2379,http://{{ $name }}.{{ $suffix }}:2379"}
            - {name: ETCD_INITIAL_ADVERTISE_PEER_URLS, value: "http://$(ETCD_NAME).{{ $domain }}:2380"}
            - {name: ETCD_INITIAL_CLUSTER, value: {{ join "," $founders | quote }}}
            - {name: ETCD_ELECTION_TIMEOUT, value: "4000"}
          ports: [{name: client, containerPort: 2379}, {name: peer, containerPort: 2380}]
          # The delay is what paces a rollback.
          readinessProbe: {httpGet: {path: /health, port: client}, initialDelaySeconds: {{ .Values.readinessProbe.initialDelaySeconds }}, periodSeconds: 2, timeoutSeconds: 5}
          {{- if .Values.removeMemberOnContainerTermination }}
          lifecycle: {preStop: {exec: {command: ["true"]}}}
          {{- end }}
          volumeMounts:
            - {name: data, mountPath: /bitnami/etcd}
            - {name: etcd-jwt-token, mountPath: /opt/bitnami/etcd/certs/token}
      volumes:
        - {name: etcd-jwt-token, secret: {secretName: {{ $name }}-jwt-token, defaultMode: 256}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}
