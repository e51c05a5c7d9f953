{{- if not (include "e2d.companion" .) -}}
# This service gives each pod its name in DNS, also before it is ready, because it needs the others to become ready.
apiVersion: v1
kind: Service
{{ include "e2d.metadata" (list . (include "e2d.peers" .) (dict "app.kubernetes.io/component" "peers")) }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "e2d.selector" . | nindent 4 }}
  ports:
    {{- if .Values.bitnami.enabled }}
    - {name: client, port: 2379}
    {{- end }}
    - {name: peer, port: 2380}
    - {name: web, port: 7981}
    {{- if .Values.metrics.serviceMonitor.enabled }}
    - {name: etcd-metrics, port: 2381}
    {{- end }}
---
# This service leads clients to the pods that are ready.
apiVersion: v1
kind: Service
{{ include "e2d.metadata" (list . (include "e2d.service" .)) }}
  {{- with .Values.service.annotations }}
  annotations: {{- include "e2d.texts" . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "e2d.selector" . | nindent 4 }}
  ports:
    - {name: client, port: {{ .Values.service.port }}, targetPort: 2379}
{{- end }}
