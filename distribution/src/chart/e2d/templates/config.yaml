{{- /*
Running nodes follow this file, also those whose pods are yet to be replaced. So a key that needs something of the new pod, such
as a secret, is set in the pod's environment instead.
*/ -}}
{{- $config := dict
      "apiVersion" "e2d.crit.sh/v1beta1"
      "dataDir" "/var/lib/e2d/data"
      "cluster" (dict "size" .Values.size)
      "listen" (dict "web" "0.0.0.0:7981") -}}
{{- if not (.Values.config).discovery -}}
  {{- $_ := set $config "discovery" (dict "type" "kubernetes/pods" "matches" (dict "service" (include "e2d.peers" .) "statefulSet" (include "e2d.name" .))) -}}
{{- end -}}
{{- /* A pod with the other kind of CA lacks these files, so it rejects the whole configuration and keeps serving. */ -}}
{{- if include "e2d.companyCa" . -}}
  {{- $_ := set $config "tls" (dict "caCert" "/etc/e2d/pki/ca.crt"
        "serverCert" "/etc/e2d/pki/server.crt" "serverKey" "/etc/e2d/pki/server.key"
        "peerCert" "/etc/e2d/pki/peer.crt" "peerKey" "/etc/e2d/pki/peer.key") -}}
{{- else if .Values.tls.enabled -}}
  {{- $_ := set $config "tls" (dict "caCert" "/etc/e2d/pki/ca.crt" "caKey" "/etc/e2d/pki/ca.key") -}}
{{- end -}}
{{- $storeCa := "" -}}
{{- if eq (toString .Values.backup.url) "off" -}}
  {{- $_ := set $config "snapshot" (dict "file" "off") -}}
{{- else if .Values.backup.url -}}
  {{- $_ := set $config "snapshot" (set (pick .Values.backup "interval") "file" .Values.backup.url) -}}
  {{- /* An old pod without any key rejects this configuration, so it stores nothing unencrypted at a new URL. */ -}}
  {{- if .Values.backup.keySecret }}{{ $_ := set $config.snapshot "encryption" true }}{{ end -}}
  {{- if kindIs "bool" .Values.backup.encryption }}{{ $_ := set $config.snapshot "encryption" .Values.backup.encryption }}{{ end -}}
  {{- with .Values.backup.secondary }}{{ $_ := set $config.snapshot "secondary" . }}{{ end -}}
  {{- with .Values.backup.restoreFrom }}{{ $_ := set $config.snapshot "restoreFrom" . }}{{ end -}}
  {{- with .Values.backup.s3 }}{{ $_ := set $config.snapshot "s3" (deepCopy .) }}{{ end -}}
  {{- if (.Values.backup.s3).caCert | default "" | contains "-----BEGIN" -}}
    {{- $storeCa = .Values.backup.s3.caCert -}}
    {{- $_ := set $config.snapshot.s3 "caCert" "/etc/e2d/config/s3-ca.crt" -}}
  {{- end -}}
{{- end -}}
{{- with .Values.standby.follow }}{{ $_ := set $config "follow" . }}{{ end -}}
{{- if .Values.metrics.serviceMonitor.enabled -}}
  {{- $_ := set $config "etcd" (dict "flags" (dict "listen-metrics-urls" "http://0.0.0.0:2381")) -}}
{{- end -}}
{{- if .Values.bitnami.tokenSecret -}}
  {{- $_ := merge $config (dict "etcd" (dict "flags" (dict "auth-token" (include "e2d.authToken" .)))) -}}
{{- end -}}
{{- if include "e2d.companyCa" . -}}
  {{- with and (not (include "e2d.peerRule" .)) (include "e2d.peerName" .) -}}
    {{- $_ := merge $config (dict "etcd" (dict "flags" (dict "peer-cert-allowed-cn" .))) -}}
  {{- end -}}
{{- else if and .Values.tls.enabled (not (.Values.config).discovery) (not (include "e2d.peerRule" .)) (not (include "e2d.otherPeerCert" .)) -}}
  {{- /* Certificates cannot be revoked, and those that earlier charts gave to clients would open the members' port. */ -}}
  {{- $_ := merge $config (dict "etcd" (dict "flags" (dict "peer-cert-allowed-cn" "e2d-peer"))) -}}
{{- end -}}
{{- if include "e2d.companion" . -}}
  {{- $config = merge (pick $config "apiVersion" "dataDir" "snapshot") (include "e2d.companionConfig" . | fromYaml) -}}
{{- end -}}
{{- $file := mergeOverwrite (.Values.config | default dict | deepCopy) $config | toYaml -}}
apiVersion: v1
{{- with include "e2d.configSecret" . }}
kind: Secret
{{ include "e2d.metadata" (list $ .) }}
data:
  e2d.yaml: {{ print $file "\n" | b64enc | quote }}
  {{- with $storeCa }}
  s3-ca.crt: {{ b64enc . | quote }}
  {{- end }}
{{- else }}
kind: ConfigMap
{{ include "e2d.metadata" (list . (include "e2d.name" .)) }}
data:
  e2d.yaml: |
    {{- $file | nindent 4 }}
  {{- with $storeCa }}
  s3-ca.crt: {{ toJson . }}
  {{- end }}
{{- end }}
