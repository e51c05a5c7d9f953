{{/*
The name of the StatefulSet and of the clients' service. Kubernetes creates no pods for a set whose name has more than 52
characters, and the name of a service must begin with a letter and have no dots.
*/}}
{{- define "e2d.name" -}}
{{- $word := include "e2d.word" . -}}
{{- $whole := contains $word .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $word) -}}
{{- $name := regexReplaceAll "^([0-9])" (regexReplaceAll "[._]" $whole "-") "etcd-${1}" -}}
{{- if gt (len $name) 52 -}}
  {{- $name = printf "%s-%s" (trunc 43 $name) (sha256sum $whole | trunc 8) -}}
{{- end -}}
{{- .Values.fullnameOverride | default $name -}}
{{- end -}}

{{- define "e2d.word" -}}
{{ .Values.nameOverride | default (eq .Chart.Name "e2d" | ternary (include "e2d.companion" . | empty | ternary "etcd" "companion") .Chart.Name) | lower }}
{{- end -}}

{{- define "e2d.service" -}}
{{ .Values.service.name | default (include "e2d.name" .) }}
{{- end -}}

{{- define "e2d.peers" -}}
{{ include "e2d.name" . }}-{{ .Values.bitnami.enabled | ternary "headless" "peers" }}
{{- end -}}

{{- define "e2d.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (include "e2d.name" .) }}
{{- end -}}

{{- define "e2d.authoritySecret" -}}
{{ .Values.tls.existingSecret | default (print (include "e2d.name" .) (.Values.tls.certManager.enabled | ternary "-issuer" "-ca")) }}
{{- end -}}

{{/* This is empty without a root password. */}}
{{- define "e2d.rootSecret" -}}
{{ if .Values.auth.rootPassword }}{{ include "e2d.name" . }}-root{{ else }}{{ .Values.auth.existingSecret }}{{ end }}
{{- end -}}

{{/* This is empty without credentials. */}}
{{- define "e2d.storeSecret" -}}
{{ if .Values.backup.credentials }}{{ include "e2d.name" . }}-store{{ else }}{{ .Values.backup.existingSecret }}{{ end }}
{{- end -}}

{{/* The URL for clients. */}}
{{- define "e2d.url" -}}
{{- $scheme := and .Values.tls.enabled (not .Values.tls.plainClients) | ternary "https" "http" -}}
{{ $scheme }}://{{ include "e2d.service" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:{{ .Values.service.port }}
{{- end -}}

{{/* The instance is not the release, because one release may hold this chart under several aliases. */}}
{{- define "e2d.selector" -}}
{{- if .Values.bitnami.enabled -}}
app.kubernetes.io/name: {{ include "e2d.word" . | quote }}
app.kubernetes.io/instance: {{ quote .Release.Name }}
app.kubernetes.io/component: etcd
{{- else -}}
app.kubernetes.io/name: e2d
app.kubernetes.io/instance: {{ include "e2d.name" . | quote }}
{{- end -}}
{{- end -}}

{{/* Takes a list of the context, the object's name and, optionally, further labels. */}}
{{- define "e2d.metadata" -}}
{{- $top := first . -}}
{{- $labels := merge (dict) (index (append . (dict)) 2 | default dict) (include "e2d.selector" $top | fromYaml) ($top.Values.commonLabels | default dict) -}}
metadata:
  name: {{ index . 1 | quote }}
  namespace: {{ $top.Release.Namespace | quote }}
  labels: {{- include "e2d.texts" $labels | nindent 4 }}
{{- end -}}

{{/* Helm reads `--set a=1` as a number, and would print a large one from a file with an exponent. */}}
{{- define "e2d.text" -}}
{{ if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end }}
{{- end -}}

{{/* A map whose values must be text, such as labels. */}}
{{- define "e2d.texts" -}}
{{- $lines := list -}}
{{- range $key, $value := . -}}
  {{- $lines = append $lines (printf "%s: %s" (toYaml $key) (include "e2d.text" $value | quote)) -}}
{{- end -}}
{{ join "\n" $lines }}
{{- end -}}
