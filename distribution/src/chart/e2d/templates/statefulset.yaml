{{- if not (include "e2d.companion" .) -}}
{{- $name := include "e2d.name" . -}}
{{- $root := include "e2d.rootSecret" . -}}
{{- $store := include "e2d.storeSecret" . -}}
{{- /* A node reads these values only when it starts. A change of any other key must not replace the pods. */ -}}
{{- $annotations := .Values.podAnnotations | default dict | deepCopy -}}
{{- with list ((.Values.config).cluster).token (pick ((.Values.config).tls | default dict) "certLife" "allowPlaintext") .Values.backup.credentials | compact -}}
  {{- $_ := set $annotations "e2d.crit.sh/read-at-start" (toJson . | sha256sum | trunc 8) -}}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
{{ include "e2d.metadata" (list . $name) }}
  {{- if include "e2d.companyCa" . }}
  annotations: {{- include "e2d.companyAnnotations" . | nindent 4 }}
  {{- end }}
spec:
  replicas: {{ .Values.size }}
  serviceName: {{ include "e2d.peers" . }}
  # No pod is ready without the others.
  podManagementPolicy: Parallel
  {{- if eq (int .Values.size) 1 }}
  # If an update breaks the only pod, no node is left to replace it.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  {{- else }}
  # Kubernetes would stop a healthy pod while another is down, so the nodes replace outdated pods themselves.
  # The null removes a default that an existing set may have.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  {{- end }}
  selector:
    matchLabels: {{- include "e2d.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "e2d.texts" (merge (include "e2d.selector" . | fromYaml) (.Values.podLabels | default dict) (.Values.commonLabels | default dict)) | nindent 8 }}
      {{- with $annotations }}
      annotations: {{- include "e2d.texts" . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "e2d.serviceAccount" . | quote }}
      {{- if .Values.bitnami.enabled }}
      automountServiceAccountToken: true
      {{- end }}
      terminationGracePeriodSeconds: 90
      {{- include "e2d.pod" . | nindent 6 }}
      affinity: {{- include "e2d.affinity" . | nindent 8 }}
      {{- range $field := list "topologySpreadConstraints" "priorityClassName" "initContainers" }}
      {{- with get $.Values $field }}
      {{ $field }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      containers:
        - name: e2d
          {{- include "e2d.container" . | nindent 10 }}
          args: [run, -c, /etc/e2d.yaml]
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: E2D_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # With the cluster's domain, the name is in the pod's /etc/hosts, where it is right at once.
            - name: E2D_HOST
              value: $(E2D_NAME).{{ include "e2d.peers" . }}.$(NAMESPACE).svc.{{ .Values.clusterDomain }}
            {{- if and .Values.tls.enabled (not (include "e2d.companyCa" .)) }}
            {{- $service := printf "%s.$(NAMESPACE)" (include "e2d.service" .) }}
            {{- $names := list (include "e2d.service" .) $service (print $service ".svc") (print $service ".svc." .Values.clusterDomain) }}
            - name: E2D_SERVER_NAMES
              value: {{ concat $names (.Values.tls.serverNames | default list) | join "," | quote }}
            {{- end }}
            {{- if and .Values.tls.enabled .Values.tls.plainClients }}
            - {name: E2D_PLAIN_CLIENTS, value: "true"}
            {{- end }}
            {{- if .Values.tls.peerCaCert }}
            - {name: E2D_PEER_CA_CERT, value: /etc/e2d/pki/peer-ca.crt}
            {{- end }}
            {{- if $root }}
            - {name: E2D_ETCD_ROOT_PASSWORD_FILE, value: /etc/e2d/root/password}
            {{- end }}
            {{- if .Values.backup.keySecret }}
            - {name: E2D_SNAPSHOT_KEY_FILE, value: /etc/e2d/backup-key/keys}
            {{- end }}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          {{- if or $store .Values.extraEnvFrom }}
          envFrom:
            {{- if $store }}
            - secretRef: {name: {{ quote $store }}}
            {{- end }}
            {{- range .Values.extraEnvFrom }}
            - {{ toJson . }}
            {{- end }}
          {{- end }}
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
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            # dataDir is below the volume's root, which is open to other users.
            - {name: data, mountPath: /var/lib/e2d}
            # The image's /etc/e2d.yaml is a link into this directory.
            - {name: config, mountPath: /etc/e2d/config, readOnly: true}
            {{- if .Values.tls.enabled }}
            {{- include "e2d.pkiMount" . | nindent 12 }}
            {{- end }}
            - {name: tmp, mountPath: /tmp}
            {{- if $root }}
            - {name: root, mountPath: /etc/e2d/root, readOnly: true}
            {{- end }}
            {{- if $store }}
            - {name: credentials, mountPath: /etc/e2d/credentials, readOnly: true}
            {{- end }}
            {{- if .Values.backup.keySecret }}
            - {name: backup-key, mountPath: /etc/e2d/backup-key, readOnly: true}
            {{- end }}
            {{- if .Values.backup.existingClaim }}
            - {name: backups, mountPath: /backups}
            {{- end }}
            {{- if .Values.bitnami.tokenSecret }}
            - {name: token-key, mountPath: /opt/bitnami/etcd/certs/token, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - name: config
          {{- with include "e2d.configSecret" . }}
          {{- /* Without a group of the pod, only root could read a file of the mode 0440. */}}
          secret: {secretName: {{ quote . }}, defaultMode: {{ if or $.Values.tls.enabled ($.Values.podSecurityContext).fsGroup }}288{{ else }}292{{ end }}}
          {{- else }}
          configMap: {name: {{ quote $name }}}
          {{- end }}
        {{- if .Values.tls.enabled }}
        {{- include "e2d.pkiVolume" . | nindent 8 }}
        {{- end }}
        {{- /* A drain needs --delete-emptydir-data for this. On the data volume, temporary files could fill etcd's disk. */}}
        - name: tmp
          emptyDir: {}
        {{- if $root }}
        - name: root
          secret:
            secretName: {{ quote $root }}
            defaultMode: 288
            items: [{key: {{ quote .Values.auth.existingSecretKey }}, path: password}]
        {{- end }}
        {{- if $store }}
        - name: credentials
          secret: {secretName: {{ quote $store }}, defaultMode: 288}
        {{- end }}
        {{- if .Values.backup.keySecret }}
        {{- include "e2d.backupKeyVolume" . | nindent 8 }}
        {{- end }}
        {{- with .Values.backup.existingClaim }}
        - name: backups
          persistentVolumeClaim: {claimName: {{ quote . }}}
        {{- end }}
        {{- with .Values.bitnami.tokenSecret }}
        - name: token-key
          secret: {secretName: {{ quote . }}, defaultMode: 288}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  {{- with and .Values.bitnami.enabled (lookup "apps/v1" "StatefulSet" .Release.Namespace $name).spec }}
  volumeClaimTemplates: {{ toJson .volumeClaimTemplates }}
  {{- else }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ eq . "-" | ternary "" . | quote }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.storage.size }}}
  {{- end }}
{{- end }}
