{{- $name := include "e2d.name" . -}}
{{- if .Values.serviceAccount.create -}}
apiVersion: v1
kind: ServiceAccount
{{ include "e2d.metadata" (list . (include "e2d.serviceAccount" .)) }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- include "e2d.texts" . | nindent 4 }}
  {{- end }}
---
{{- end }}
{{- if not (include "e2d.companion" .) }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "e2d.metadata" (list . $name) }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - {apiGroups: [""], resources: [services], resourceNames: [{{ include "e2d.peers" . }}], verbs: [get]}
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ quote $name }}], verbs: [get]}
  {{- if gt (int .Values.size) 1 }}
  - apiGroups: [""]
    resources: [pods/eviction]
    resourceNames:
      {{- range until (int .Values.size) }}
      - {{ $name }}-{{ . }}
      {{- end }}
    verbs: [create]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "e2d.metadata" (list . $name) }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "e2d.serviceAccount" . | quote }}}
{{- end }}
