{{- /* The budget notices a restart or a defragmentation only when the readiness probe has failed, after some seconds. */ -}}
{{- /* A pod whose e2d gets too little processor time can be unready for some seconds although the cluster serves. */ -}}
{{- if not (include "e2d.companion" .) -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "e2d.metadata" (list . (include "e2d.name" .)) }}
spec:
  maxUnavailable: 1
  # Otherwise two broken pods would keep each other from being replaced.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "e2d.selector" . | nindent 6 }}
{{- end }}
