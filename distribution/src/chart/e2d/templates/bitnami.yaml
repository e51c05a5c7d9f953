{{- /* Helm would delete the secrets that Bitnami's chart has generated, unless they stay in the release. */ -}}
{{- if .Values.bitnami.enabled }}
{{- range $name := list .Values.auth.existingSecret .Values.bitnami.tokenSecret | compact | uniq }}
{{- $found := lookup "v1" "Secret" $.Release.Namespace $name }}
{{- $generated := list (include "e2d.name" $) (print (include "e2d.name" $) "-jwt-token") }}
{{- if and (has $name $generated) (include "e2d.owns" (list $ $found)) }}
---
apiVersion: v1
kind: Secret
{{ include "e2d.metadata" (list $ $name) }}
  annotations:
    helm.sh/resource-policy: keep
type: Opaque
data: {{- toYaml $found.data | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
