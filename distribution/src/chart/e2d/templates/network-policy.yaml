{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "e2d.metadata" (list . (include "e2d.name" .)) }}
spec:
  podSelector:
    matchLabels: {{- include "e2d.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "e2d.selector" . | nindent 14 }}
    - ports: [{port: 2379}]
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: e2d-test
              app.kubernetes.io/instance: {{ include "e2d.name" . | quote }}
        {{- range .Values.networkPolicy.clients }}
        - {{ toJson . }}
        {{- end }}
    {{- with .Values.networkPolicy.metrics }}
    - ports: [{port: 7981}, {port: 2381}]
      from: {{ toJson . }}
    {{- end }}
{{- end }}
