{{- with .Values.auth.rootPassword }}
---
apiVersion: v1
kind: Secret
{{ include "e2d.metadata" (list $ (include "e2d.rootSecret" $)) }}
data:
  {{ quote $.Values.auth.existingSecretKey }}: {{ b64enc . | quote }}
{{- end }}
{{- with .Values.backup.credentials }}
---
apiVersion: v1
kind: Secret
{{ include "e2d.metadata" (list $ (include "e2d.storeSecret" $)) }}
data:
  {{- range $key, $value := . }}
  {{ quote $key }}: {{ b64enc $value | quote }}
  {{- end }}
{{- end }}
