{{- $name := include "e2d.name" . -}}
{{- $peers := include "e2d.peers" . -}}
{{- /* Rules and dashboard are those of the manual, narrowed to this cluster, so that another one cannot hide its trouble. */ -}}
{{- $narrowed := printf "{namespace=%q, service=%q, job=" .Release.Namespace $peers -}}
{{- if .Values.metrics.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "e2d.metadata" (list . $name .Values.metrics.serviceMonitor.labels) }}
spec:
  selector:
    matchLabels: {{- set (include "e2d.selector" . | fromYaml) "app.kubernetes.io/component" "peers" | toYaml | nindent 6 }}
  endpoints:
    {{- range $job, $port := omit (dict "e2d" "web" "etcd" "etcd-metrics") (include "e2d.companion" . | empty | ternary "" "etcd") }}
    - port: {{ $port }}
      interval: {{ quote $.Values.metrics.serviceMonitor.interval }}
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ $job }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
    {{- end }}
{{- end }}
{{- if .Values.metrics.rules.enabled }}
{{- $rules := .Files.Get "files/alerts.yml" | fromYaml }}
{{- range $rules.groups }}
  {{- range .rules }}
    {{- $_ := set . "expr" (replace "{job=" $narrowed .expr) }}
    {{- $_ := merge .labels (dict "namespace" $.Release.Namespace "service" $peers) }}
  {{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "e2d.metadata" (list . $name .Values.metrics.rules.labels) }}
spec: {{- toYaml $rules | nindent 2 }}
{{- end }}
{{- if .Values.metrics.dashboard.enabled }}
{{- $title := printf "e2d %s/%s" .Release.Namespace $name }}
{{- $dashboard := .Files.Get "files/dashboard.json" | replace "{job=" (replace `"` `\"` $narrowed) | mustFromJson }}
{{- $_ := mergeOverwrite $dashboard (dict "title" $title "uid" (print "e2d-" (sha256sum $title | trunc 16))) }}
---
apiVersion: v1
kind: ConfigMap
{{ include "e2d.metadata" (list . (print $name "-dashboard") .Values.metrics.dashboard.labels) }}
data:
  {{ $dashboard.uid }}.json: {{ toJson $dashboard | quote }}
{{- end }}
