apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "e2d.metadata" (list . (include "e2d.name" .)) }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "e2d.selector" . | nindent 6 }}
