{{- if include "e2d.companion" . -}}
{{- $name := include "e2d.name" . -}}
{{- $store := include "e2d.storeSecret" . -}}
{{- $places := include "e2d.companionMounts" . | fromYaml -}}
{{- $annotations := .Values.podAnnotations | default dict | deepCopy -}}
{{- /* A node reads these values only when it starts. */ -}}
{{- $_ := set $annotations "e2d.crit.sh/read-at-start" (list (.Values.config).companion .Values.backup.credentials | toJson | sha256sum | trunc 8) -}}

{{- /*
etcd's database and the saved files may belong to another user than root. So do etcd's keys with kubespray and with RKE2's CIS
profile. The machine's files are mounted read-only, so DAC_OVERRIDE only lets the pod read them. DAC_READ_SEARCH would also let it
open files outside of its mounts. SELinux denies these files to the default type of containers, and host paths are not relabeled.
*/ -}}
{{- $v := deepCopy .Values -}}
{{- $_ := set $v "podSecurityContext" (omit ($v.podSecurityContext | default dict) "runAsNonRoot" "fsGroup" "fsGroupChangePolicy") -}}
{{- $_ := set (set $v.podSecurityContext "runAsUser" 0) "runAsGroup" 0 -}}
{{- $_ := merge $v.podSecurityContext (dict "seLinuxOptions" (dict "type" "spc_t")) -}}
{{- if or (hasKey $places "etcd-data") $v.companion.saveFiles (has $v.companion.of (list "kubespray" "rke2")) -}}
  {{- $_ := set $v "securityContext" (merge ($v.securityContext | default dict) (dict "capabilities" (dict "add" (list "DAC_OVERRIDE")))) -}}
{{- end -}}
{{- $role := has $v.companion.of (list "kubeadm" "kubespray") | ternary (dict "node-role.kubernetes.io/control-plane" "") (dict "node-role.kubernetes.io/etcd" "true") -}}
{{- $_ := set $v "nodeSelector" (merge ($v.nodeSelector | default dict) $role) -}}
{{- range list "node-role.kubernetes.io/control-plane" "node-role.kubernetes.io/etcd" "CriticalAddonsOnly" -}}
  {{- $_ := set $v "tolerations" (append ($v.tolerations | default list) (dict "key" . "operator" "Exists")) -}}
{{- end -}}
{{- $adapted := dict "Values" $v "Chart" .Chart -}}
apiVersion: apps/v1
kind: DaemonSet
{{ include "e2d.metadata" (list . $name) }}
spec:
  selector:
    matchLabels: {{- include "e2d.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "e2d.texts" (merge (include "e2d.selector" . | fromYaml) (.Values.podLabels | default dict) (.Values.commonLabels | default dict)) | nindent 8 }}
      annotations: {{- include "e2d.texts" $annotations | nindent 8 }}
    spec:
      # The account has no rights. It is there for a workload identity of the store.
      serviceAccountName: {{ include "e2d.serviceAccount" . | quote }}
      automountServiceAccountToken: false
      hostNetwork: true
      dnsPolicy: {{ .Values.companion.dnsPolicy | default "Default" }}
      {{- include "e2d.pod" $adapted | nindent 6 }}
      {{- range $field := list "affinity" "priorityClassName" "initContainers" }}
      {{- with get $.Values $field }}
      {{ $field }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      containers:
        - name: e2d
          {{- include "e2d.container" $adapted | nindent 10 }}
          {{- $mounts := printf "grep -F -e ' %s ' /proc/self/mountinfo | cut -d' ' -f4" (values $places | sortAlpha | join " ' -e ' ") }}
          command: [sh, -c, {{ print $mounts " >/tmp/.mounts && exec e2d run -c /etc/e2d.yaml" | quote }}]
          env:
            - name: E2D_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            {{- /* These keys are not in the file, because old pods read that too, and lack the mounts. */}}
            {{- if .Values.companion.saveFiles }}
            - {name: E2D_COMPANION_SAVE_FILES, value: "true"}
            {{- end }}
            {{- with .Values.companion.extraPaths }}
            - {name: E2D_COMPANION_EXTRA_PATHS, value: {{ join "," . | quote }}}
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
            - {name: web, containerPort: 7981}
          readinessProbe:
            httpGet: {host: 127.0.0.1, path: /ready, port: web}
            timeoutSeconds: 5
          # A mount stays with a file or directory that is moved away or deleted, and only a new container sees the one in its place.
          # The restart waits until etcd listens again, because it would create a missing directory in the middle of a restore.
          livenessProbe:
            exec:
              command: [bash, -c, {{ print $mounts " | cmp -s - /tmp/.mounts || ! (: </dev/tcp/127.0.0.1/2379)" | quote }}]
            timeoutSeconds: 10
          resources: {{- toYaml (.Values.companion.resources | default dict) | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/e2d}
            - {name: config, mountPath: /etc/e2d/config, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- range $volume, $path := $places }}
            - {name: {{ $volume }}, mountPath: {{ quote $path }}, readOnly: true}
            {{- end }}
            {{- if .Values.tls.existingSecret }}
            - {name: ca, mountPath: /etc/e2d/pki, readOnly: true}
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
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - name: config
          {{- with include "e2d.configSecret" . }}
          secret: {secretName: {{ quote . }}, defaultMode: 288}
          {{- else }}
          configMap: {name: {{ quote $name }}}
          {{- end }}
        - {name: data, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
        {{- range $volume, $path := $places }}
        - name: {{ $volume }}
          hostPath: {path: {{ quote $path }}, type: {{ eq $volume "etcd-env" | ternary "File" "Directory" }}}
        {{- end }}
        {{- if .Values.tls.existingSecret }}
        {{- include "e2d.authorityVolume" . | nindent 8 }}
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
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
{{- if .Values.metrics.serviceMonitor.enabled }}
---
# Prometheus finds the pods through this service, also while they are not ready.
apiVersion: v1
kind: Service
{{ include "e2d.metadata" (list . (include "e2d.peers" .) (dict "app.kubernetes.io/component" "peers")) }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "e2d.selector" . | nindent 4 }}
  ports:
    - {name: web, port: 7981}
{{- end }}
{{- end }}
